#include "checkers/transactions/dirty_writes.hpp"

#include <algorithm>
#include <map>
#include <unordered_set>
#include <utility>

#include "checkers/transactions/told_orders.hpp"
#include "checkers/transactions/transaction_times.hpp"

namespace faultrig {
namespace {

using transaction_numbers::none;

// Which order was taken for each key that has several; sorted by key.
using ChosenOrders = std::vector<std::pair<std::uint32_t, std::uint32_t>>;

struct WriteEdge {
  std::uint32_t to;
  std::uint32_t order;  // `none` for what is known without one
  VersionPair versions;
  Dependency kind = Dependency::write_write;
};

class DirtyWriteSearch {
 public:
  DirtyWriteSearch(const TransactionHistory& history, std::span<const VersionPair> known,
                   std::uint64_t& steps, const CycleLimits& limits)
      : history_(history), orders_(told_orders(history)), steps_(steps), edges_(history.size()) {
    for (std::uint32_t i = 0; i < orders_.size(); ++i) add_order(i);
    for (const VersionPair& pair : known) add(pair, none);
    if (limits.has_sessions) add_sessions();
    if (limits.has_real_time) add_real_time();
    keep_cycles();
  }

  DirtyWrites find() {
    DirtyWrites found;
    for (std::uint32_t start = 0; start < edges_.size(); ++start) {
      if (edges_[start].empty()) continue;
      const std::vector<std::uint32_t> way = way_around(start);
      if (!way.empty()) {
        tell(way, found);
        return found;
      }
      if (steps_ == 0) {
        found.is_decided = false;
        return found;
      }
      is_closed_[start] = true;  // whatever leads through it has been seen
    }
    return found;
  }

 private:
  struct State {
    std::uint32_t transaction;
    std::uint32_t chosen;  // in `choices_`
    std::uint32_t before;  // in `states_`
    const WriteEdge* by;   // that led here
  };

  std::uint32_t writer_of(std::uint32_t version) const { return history_.versions[version].writer; }
  bool is_acknowledged(std::uint32_t writer) const {
    return writer < history_.size() && history_.lives[writer].outcome == Outcome::ok;
  }

  void add(const VersionPair& pair, std::uint32_t order) {
    const std::uint32_t from = writer_of(pair.earlier), to = writer_of(pair.later);
    if (from == to || !is_acknowledged(from) || !is_acknowledged(to)) return;
    edges_[from].push_back({to, order, pair});
  }

  void add_order(std::uint32_t number) {
    const ToldOrder& order = orders_[number];
    for (std::size_t i = 1; i < order.versions.size(); ++i) {
      add({order.versions[i - 1], order.versions[i]}, number);
    }
    for (const std::uint32_t other : order.others) add({order.versions.back(), other}, number);
  }

  void add_sessions() {
    std::map<ProcessId, std::uint32_t> last;
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      if (!is_acknowledged(i)) continue;
      const auto [before, is_first] = last.try_emplace(history_.lives[i].process, i);
      if (is_first) continue;
      edges_[std::exchange(before->second, i)].push_back(
          {i, none, {none, none}, Dependency::session});
    }
  }

  // From the latest transactions that had ended, of which there is at most one for each client.
  void add_real_time() {
    std::vector<std::uint32_t> latest;
    for (const TransactionMoment& moment : moments_of(history_)) {
      const std::uint32_t one = moment.transaction;
      if (!is_acknowledged(one)) continue;
      if (moment.is_end) {
        std::erase_if(latest, [&](std::uint32_t other) {
          return history_.lives[other].end < history_.lives[one].begin;
        });
        latest.push_back(one);
        continue;
      }
      for (const std::uint32_t before : latest) {
        edges_[before].push_back({one, none, {none, none}, Dependency::real_time});
      }
    }
  }

  // Leaves only edges that lie on cycles, whatever orders these take.
  void keep_cycles() {
    std::vector<DependencyGraph::FullEdge> all;
    for (std::uint32_t from = 0; from < edges_.size(); ++from) {
      for (const WriteEdge& edge : edges_[from]) {
        all.push_back({from, {edge.to, static_cast<std::uint32_t>(Dependency::write_write)}});
      }
    }
    const Components components = strong_components({history_.size(), history_.size(), all});
    for (std::uint32_t from = 0; from < edges_.size(); ++from) {
      std::erase_if(edges_[from], [&](const WriteEdge& edge) {
        return components.of[from] == Components::none ||
               components.of[from] != components.of[edge.to];
      });
    }
    is_closed_.assign(history_.size(), false);
  }

  bool has_several(std::uint32_t order) const {
    const auto has_key = [&](std::uint32_t other) {
      return other < orders_.size() && orders_[other].key == orders_[order].key;
    };
    return has_key(order - 1) || has_key(order + 1);
  }

  // The choice with this order in it; `none` where another one was taken for the key.
  std::uint32_t with(std::uint32_t chosen, std::uint32_t order) {
    if (order == none || !has_several(order)) return chosen;
    ChosenOrders orders = choices_[chosen];
    const std::pair<std::uint32_t, std::uint32_t> taken{orders_[order].key, order};
    const auto place = std::lower_bound(orders.begin(), orders.end(),
                                        std::pair<std::uint32_t, std::uint32_t>{taken.first, 0});
    if (place != orders.end() && place->first == taken.first) {
      return place->second == order ? chosen : none;
    }
    orders.insert(place, taken);
    const auto [known, is_new] =
        number_of_.try_emplace(orders, static_cast<std::uint32_t>(choices_.size()));
    if (is_new) choices_.push_back(std::move(orders));
    return known->second;
  }

  // States from the last back to the first; empty where no way leads back to `start`.
  std::vector<std::uint32_t> way_around(std::uint32_t start) {
    choices_.assign(1, {});
    number_of_.clear();
    states_.assign(1, {start, 0, none, nullptr});
    std::unordered_set<std::uint64_t> visited;
    for (std::uint32_t at = 0; at < states_.size() && steps_ > 0; ++at) {
      for (const WriteEdge& edge : edges_[states_[at].transaction]) {
        if (steps_ > 0) --steps_;
        if (is_closed_[edge.to]) continue;
        const std::uint32_t chosen = with(states_[at].chosen, edge.order);
        if (chosen == none) continue;
        if (edge.to != start && !visited.insert(std::uint64_t{chosen} << 32 | edge.to).second) {
          continue;
        }
        states_.push_back({edge.to, chosen, at, &edge});
        if (edge.to == start) return way_to(static_cast<std::uint32_t>(states_.size()) - 1);
      }
    }
    return {};
  }

  // Where it meets a transaction twice, only what lies between.
  std::vector<std::uint32_t> way_to(std::uint32_t last) const {
    std::vector<std::uint32_t> way;
    for (; states_[last].before != none; last = states_[last].before) {
      const auto again = std::find_if(way.begin(), way.end(), [&](std::uint32_t state) {
        return states_[state].transaction == states_[last].transaction;
      });
      if (again != way.end()) return {again, way.end()};
      way.push_back(last);
    }
    return way;
  }

  struct Step {
    std::uint32_t from;
    std::uint32_t order;
    VersionPair versions;
    Dependency kind;
  };

  // How far down an order a version stands.
  std::size_t place_in(std::uint32_t order, std::uint32_t version) const {
    const std::vector<std::uint32_t>& versions = orders_[order].versions;
    return static_cast<std::size_t>(std::find(versions.begin(), versions.end(), version) -
                                    versions.begin());
  }

  // Two steps by one order are one, unless that leads nowhere.
  bool joins(Step& step, const Step& next) const {
    if (next.kind != Dependency::write_write) return next.kind == step.kind;
    if (next.order == none || step.order != next.order) return false;
    if (writer_of(next.versions.later) == step.from) return false;
    if (place_in(step.order, step.versions.later) > place_in(step.order, next.versions.earlier)) {
      return false;
    }
    step.versions.later = next.versions.later;
    return true;
  }

  void tell(const std::vector<std::uint32_t>& way, DirtyWrites& found) const {
    std::vector<Step> steps;
    for (std::size_t i = way.size(); i-- > 0;) {
      const WriteEdge& edge = *states_[way[i]].by;
      const Step step{states_[states_[way[i]].before].transaction, edge.order, edge.versions,
                      edge.kind};
      if (steps.empty() || !joins(steps.back(), step)) steps.push_back(step);
    }
    if (steps.size() > 2 && joins(steps.back(), steps.front())) steps.erase(steps.begin());
    const auto first = std::min_element(
        steps.begin(), steps.end(), [](const Step& a, const Step& b) { return a.from < b.from; });
    std::rotate(steps.begin(), first, steps.end());
    found.cycle.emplace();
    for (const Step& step : steps) {
      found.cycle->steps.push_back({step.from, step.kind});
      found.versions.push_back(step.versions);
    }
  }

  const TransactionHistory& history_;
  const std::vector<ToldOrder> orders_;
  std::uint64_t& steps_;
  std::vector<std::vector<WriteEdge>> edges_;  // of a transaction
  std::vector<bool> is_closed_;
  std::vector<ChosenOrders> choices_;
  std::map<ChosenOrders, std::uint32_t> number_of_;
  std::vector<State> states_;
};

}  // namespace

DirtyWrites find_dirty_writes(const TransactionHistory& history, std::span<const VersionPair> known,
                              std::uint64_t& steps, const CycleLimits& orders) {
  return DirtyWriteSearch(history, known, steps, orders).find();
}

}  // namespace faultrig
