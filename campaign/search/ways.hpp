// The ways in which a search makes a run, and how it shares its work out among them.
//
// A search opens with storms: short runs full of faults, the shortest first. Together they
// cost less than one whole run, and they find most bugs. From then on more than half of the work
// goes to seeds as they are, so that whatever these find takes less than twice as long. The rest is
// for ways that ask more of a system in less time: storms, crowds of clients, slow networks,
// schedules of faults that led to something rare, other futures of rare moments. Each gets the more
// the more rare behaviour it shows for its work: which network is slow for a system depends on its
// timers, and nobody has to say them.
//
// Work is counted by what was simulated and not by a clock, so a search repeats. Cost: nothing.
#pragma once

#include <array>
#include <chrono>
#include <cmath>
#include <cstddef>

namespace faultrig {

struct SearchWay {
  enum class Start {
    seed,      // afresh
    schedule,  // the faults of an earlier run, a little changed, with everything else afresh
    moment,    // an earlier run up to a moment, and something else from there on
    clash,     // an earlier run up to where two nodes claimed the same, and a fault right then
  };
  Start start = Start::seed;
  double length = 1;  // as a part of the plan's duration; a guess where it starts from a run
  // Between these lies the longest latency; 0: as the plan has it.
  std::chrono::milliseconds low{}, high{};
  double share = 0;  // of the work, before anything is known
  double load = 1;   // times as many requests as the plan has; above 1, as many clients as well
  int strikes = 0;   // faults of a storm; 0: those that the seed draws

  // With the plan's load, a run of this length costs about as much: timers go on in any case.
  double thinned_length() const { return load < 1 ? length * std::sqrt(load) : length; }
};

inline constexpr std::array<SearchWay, 12> search_ways = {{
    {SearchWay::Start::seed, 1, {}, {}, 0.55},
    {SearchWay::Start::seed, 0.04, {}, {}, 0.01, 1, 4},
    {SearchWay::Start::seed, 0.1, {}, {}, 0.03, 1, 6},
    {SearchWay::Start::seed, 0.2, {}, {}, 0.04, 0.25, 5},
    {SearchWay::Start::seed, 0.4, {}, {}, 0.06, 0.25, 10},
    {SearchWay::Start::seed, 0.1, {}, {}, 0.04, 4},
    {SearchWay::Start::seed, 0.15, std::chrono::milliseconds(30), std::chrono::milliseconds(80),
     0.05},
    {SearchWay::Start::clash, 0.3, {}, {}, 0.10},
    {SearchWay::Start::moment, 0.4, {}, {}, 0.03},
    {SearchWay::Start::seed, 0.1, std::chrono::milliseconds(8), std::chrono::milliseconds(30),
     0.03},
    {SearchWay::Start::schedule, 0.4, {}, {}, 0.03},
    {SearchWay::Start::seed, 0.4, std::chrono::milliseconds(80), std::chrono::milliseconds(250),
     0.03},
}};

// The ways of the first runs, as far as they are cheap.
inline constexpr std::array<std::size_t, 5> opening_ways = {1, 2, 3, 2, 4};

class WorkShares {
 public:
  // No run is shorter than this part of the plan's duration.
  explicit WorkShares(double shortest = 0) : shortest_(shortest) {}

  // Whose turn it is. Such a run counts as an average one until its work is known.
  std::size_t next(bool can_go_back);
  // `work` of a run, above 0, and how much rare behaviour it showed.
  void note(std::size_t way, double work, double worth);

 private:
  struct Account {
    double work = 0, worth = 0;
    double runs = 0, under_way = 0;
  };
  double weight_of(std::size_t way) const;
  double length_of(std::size_t way) const;
  double usual_work(std::size_t way) const;
  std::size_t next_by_share(bool can_go_back) const;

  double shortest_;
  std::size_t opened_ = 0;     // runs of the opening
  double opening_length_ = 0;  // of all of them
  std::array<Account, search_ways.size()> accounts_{};
};

}  // namespace faultrig
