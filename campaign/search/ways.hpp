// The tactics by which a search makes a run, and how it divides its work among them.
//
// A search opens with storms: short runs full of faults, the shortest first. Together they cost
// less than one whole run, and they find the easy bugs. From then on most of the work goes to seeds
// as they are, so that whatever these find takes little longer. The rest is for crowds of clients
// and slow networks, which no seed has. The shares are fixed, because feedback from earlier runs
// did not pay on unseen bugs (docs/search.md).
//
// Work is counted by what was simulated and not by a clock, so a search repeats. Cost: nothing.
#pragma once

#include <array>
#include <chrono>
#include <cmath>
#include <cstddef>

namespace faultrig {

struct SearchWay {
  double length = 1;  // as a part of the plan's duration
  // Between these lies the longest latency; 0: as the plan has it.
  std::chrono::milliseconds low{}, high{};
  double share = 0;  // of the work after the opening
  double load = 1;   // times as many requests as the plan has; above 1, as many clients as well
  int strikes = 0;   // faults of a storm; 0: those that the seed draws

  // With the plan's load, a run of this length costs about as much: timers go on in any case.
  double thinned_length() const { return load < 1 ? length * std::sqrt(load) : length; }
};

inline constexpr std::array<SearchWay, 9> search_ways = {{
    {1, {}, {}, 0.85},
    {0.04, {}, {}, 0, 1, 4},
    {0.1, {}, {}, 0, 1, 6},
    {0.2, {}, {}, 0, 0.25, 5},
    {0.4, {}, {}, 0, 0.25, 10},
    {0.1, {}, {}, 0.04, 4},
    {0.15, std::chrono::milliseconds(30), std::chrono::milliseconds(80), 0.05},
    {0.1, std::chrono::milliseconds(8), std::chrono::milliseconds(30), 0.03},
    {0.4, std::chrono::milliseconds(80), std::chrono::milliseconds(250), 0.03},
}};

// The ways of the first runs, as far as they are cheap.
inline constexpr std::array<std::size_t, 5> opening_ways = {1, 2, 3, 2, 4};

class WorkShares {
 public:
  // No run is shorter than this part of the plan's duration.
  explicit WorkShares(double shortest = 0) : shortest_(shortest) {}

  // Whose turn it is. Such a run counts as an average one until its work is known.
  std::size_t next();
  void note(std::size_t way, double work);  // of a run that has ended; above 0

 private:
  struct Account {
    double work = 0;
    double runs = 0, under_way = 0;
  };
  double length_of(std::size_t way) const;
  double usual_work(std::size_t way) const;
  std::size_t next_by_share() const;

  double shortest_;
  std::size_t opened_ = 0;     // runs of the opening
  double opening_length_ = 0;  // of all of them
  std::array<Account, search_ways.size()> accounts_{};
};

}  // namespace faultrig
