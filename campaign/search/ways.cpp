#include "campaign/search/ways.hpp"

#include <algorithm>
#include <numeric>

namespace faultrig {

// Between half and twice its share.
double WorkShares::weight_of(std::size_t way) const {
  constexpr double most = 2, enough_runs = 4;
  const Account& own = accounts_[way];
  if (own.runs < enough_runs) return search_ways[way].share;
  double work = 0, worth = 0;
  for (std::size_t i = 1; i < accounts_.size(); ++i) {
    work += accounts_[i].work;
    worth += accounts_[i].worth;
  }
  const double average = worth / work;
  const double factor = average > 0 ? own.worth / own.work / average : 1;
  return search_ways[way].share * std::clamp(factor, 1 / most, most);
}

double WorkShares::length_of(std::size_t way) const {
  return std::min(1.0, std::max(search_ways[way].thinned_length(), shortest_));
}

// Before a way has had a run, that of the others for as long a one.
double WorkShares::usual_work(std::size_t way) const {
  if (accounts_[way].runs > 0) return accounts_[way].work / accounts_[way].runs;
  double work = 0, length = 0;
  for (std::size_t i = 0; i < accounts_.size(); ++i) {
    work += accounts_[i].work;
    length += accounts_[i].runs * length_of(i);
  }
  return length_of(way) * (length > 0 ? work / length : 1);
}

std::size_t WorkShares::next_by_share(bool can_go_back) const {
  // Seeds as they are keep their share, and the others divide the rest.
  std::array<double, search_ways.size()> weights{};
  for (std::size_t way = 1; way < weights.size(); ++way) weights[way] = weight_of(way);
  const double share = search_ways[0].share;
  weights[0] = std::accumulate(weights.begin(), weights.end(), 0.0) * share / (1 - share);
  const auto done_at = [&](std::size_t way) {
    return (accounts_[way].work + (accounts_[way].under_way + 1) * usual_work(way)) / weights[way];
  };
  std::size_t best = 0;
  for (std::size_t way = 1; way < accounts_.size(); ++way) {
    if (search_ways[way].start != SearchWay::Start::seed && !can_go_back) continue;
    if (done_at(way) < done_at(best)) best = way;
  }
  return best;
}

std::size_t WorkShares::next(bool can_go_back) {
  constexpr double longest_opening = 0.6;  // and every run has a cost besides its length
  const bool opens = opened_ < opening_ways.size() &&
                     opening_length_ + length_of(opening_ways[opened_]) <= longest_opening;
  const std::size_t way = opens ? opening_ways[opened_++] : next_by_share(can_go_back);
  if (opens) opening_length_ += length_of(way);
  accounts_[way].under_way += 1;
  return way;
}

void WorkShares::note(std::size_t way, double work, double worth) {
  Account& own = accounts_[way];
  own.under_way -= 1;
  own.runs += 1;
  own.work += work;
  own.worth += worth;
}

}  // namespace faultrig
