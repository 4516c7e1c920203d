#include "checkers/transactions/dirty_writes.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "checkers/transactions/access_text.hpp"
#include "checkers/transactions/known_writers.hpp"
#include "checkers/transactions/transaction_effects.hpp"
#include "checkers/transactions/version_order.hpp"

namespace faultrig {

// An order of a key's versions that some read observed. Only acknowledged writers count, since a
// read proves no commit at a level that allows dirty reads.
//
// Contradictory reads of a list give several orders, any of which may be the true one. So each is
// kept, unless it is a prefix of another. Cost: linear; for keys with contradictions, in the total
// size of their reads.
struct ObservedOrder {
  std::uint32_t key;
  std::vector<std::uint32_t> versions;  // of different writers one after the other
  // Acknowledged writes of the key that it does not show; they come after it.
  std::vector<std::uint32_t> others;
};

// Several of one key stand side by side.
std::vector<ObservedOrder> observed_orders(const TransactionHistory& history);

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
                   std::uint64_t& steps, const ForbiddenCycles& limits)
      : history_(history),
        orders_(observed_orders(history)),
        steps_(steps),
        edges_(history.size()) {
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
    return writer < history_.size() && history_.intervals[writer].outcome == Outcome::ok;
  }

  void add(const VersionPair& pair, std::uint32_t order) {
    const std::uint32_t from = writer_of(pair.earlier), to = writer_of(pair.later);
    if (from == to || !is_acknowledged(from) || !is_acknowledged(to)) return;
    edges_[from].push_back({to, order, pair});
  }

  void add_order(std::uint32_t number) {
    const ObservedOrder& order = orders_[number];
    for (std::size_t i = 1; i < order.versions.size(); ++i) {
      add({order.versions[i - 1], order.versions[i]}, number);
    }
    for (const std::uint32_t other : order.others) add({order.versions.back(), other}, number);
  }

  void add_sessions() {
    std::map<ProcessId, std::uint32_t> last;
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      if (!is_acknowledged(i)) continue;
      const auto [before, is_first] = last.try_emplace(history_.intervals[i].process, i);
      if (is_first) continue;
      edges_[std::exchange(before->second, i)].push_back(
          {i, none, {none, none}, Dependency::session});
    }
  }

  // From the latest transactions that had ended, of which there is at most one for each client.
  void add_real_time() {
    std::vector<std::uint32_t> latest;
    for (const TransactionBoundary& moment : transaction_boundaries(history_)) {
      const std::uint32_t one = moment.transaction;
      if (!is_acknowledged(one)) continue;
      if (moment.is_end) {
        std::erase_if(latest, [&](std::uint32_t other) {
          return history_.intervals[other].end < history_.intervals[one].begin;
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
  const std::vector<ObservedOrder> orders_;
  std::uint64_t& steps_;
  std::vector<std::vector<WriteEdge>> edges_;  // of a transaction
  std::vector<bool> is_closed_;
  std::vector<ChosenOrders> choices_;
  std::map<ChosenOrders, std::uint32_t> number_of_;
  std::vector<State> states_;
};

using Versions = std::vector<std::uint32_t>;

class OrderCollector {
 public:
  explicit OrderCollector(const TransactionHistory& history)
      : history_(history), written_(history.keys.size()), is_shown_(history.versions.size()) {
    for (std::uint32_t version = 0; version < history.versions.size(); ++version) {
      if (counts(version)) written_[history.versions[version].key].push_back(version);
    }
  }

  std::vector<ObservedOrder> collect() {
    auto contradictions = contradictory_lists(history_);
    for (std::uint32_t key = 0; key < history_.keys.size(); ++key) {
      if (history_.has_order(key)) {
        const auto order = history_.order_of(key);
        add(key, {order.begin(), order.end()});
      } else {
        for (const ReadList& list : contradictions[key]) add(key, list.versions);
      }
    }
    return std::move(orders_);
  }

 private:
  bool counts(std::uint32_t version) const {
    const TransactionHistory::Version& known = history_.versions[version];
    return !known.is_ambiguous && known.writer < history_.size() &&
           history_.intervals[known.writer].outcome == Outcome::ok;
  }

  void add(std::uint32_t key, const Versions& shown) {
    ObservedOrder order{key, {}, {}};
    for (const std::uint32_t version : shown) {
      if (!counts(version) || is_shown_[version]) continue;
      is_shown_[version] = true;
      order.versions.push_back(version);
    }
    for (const std::uint32_t version : written_[key]) {
      if (!is_shown_[version]) order.others.push_back(version);
    }
    for (const std::uint32_t version : order.versions) is_shown_[version] = false;
    if (!order.versions.empty()) orders_.push_back(std::move(order));
  }

  const TransactionHistory& history_;
  std::vector<Versions> written_;  // by key
  std::vector<bool> is_shown_;     // in the order that is added
  std::vector<ObservedOrder> orders_;
};

using ListsOfKeys = std::unordered_map<std::uint32_t, std::vector<ReadList>>;

// In order a list comes right before those that continue it.
void drop_continued(std::vector<ReadList>& lists) {
  std::ranges::stable_sort(lists, {}, &ReadList::versions);
  std::vector<ReadList> kept;
  for (std::size_t i = 0; i < lists.size(); ++i) {
    const std::vector<std::uint32_t>& list = lists[i].versions;
    const bool is_continued = i + 1 < lists.size() && lists[i + 1].versions.size() >= list.size() &&
                              std::equal(list.begin(), list.end(), lists[i + 1].versions.begin());
    if (!is_continued) kept.push_back(std::move(lists[i]));
  }
  lists = std::move(kept);
}

// What the writer of a version had appended to the key right before it.
std::uint32_t own_before(const TransactionHistory& history, std::uint32_t version) {
  const TransactionHistory::Version& known = history.versions[version];
  std::uint32_t before = none;
  for (const TransactionHistory::Access& access : history.accesses_of(known.writer)) {
    if (!access.is_write || access.key != known.key) continue;
    if (access.version == version) return before;
    before = access.version;
  }
  return none;
}

void examine_list(const TransactionHistory& history, std::uint32_t key, const ReadList& list,
                  PlainFindings& findings) {
  const auto& versions = list.versions;
  for (auto version = versions.begin(); version != versions.end(); ++version) {
    const TransactionHistory::Version& known = history.versions[*version];
    if (known.is_ambiguous) continue;
    if (std::find(versions.begin(), version, *version) != version) {
      findings.add({PlainAnomaly::duplicate_elements, key, *version, list.reader});
    }
    if (known.writer == none && !history.has_unknown_writes) {
      findings.add({PlainAnomaly::unwritten_read, key, *version, list.reader});
    }
    if (known.writer >= history.size() || !history.is_committed[known.writer]) continue;
    const std::uint32_t before = own_before(history, *version);
    const bool is_torn = before != none && !history.versions[before].is_ambiguous &&
                         std::find(versions.begin(), version, before) == version;
    if (is_torn) {
      findings.add({PlainAnomaly::torn_writes, key, before, list.reader, known.writer});
    }
  }
}

}  // namespace

DirtyWrites find_dirty_writes(const TransactionHistory& history, std::span<const VersionPair> known,
                              std::uint64_t& steps, const ForbiddenCycles& orders) {
  return DirtyWriteSearch(history, known, steps, orders).find();
}

std::vector<ObservedOrder> observed_orders(const TransactionHistory& history) {
  return OrderCollector(history).collect();
}

ListsOfKeys contradictory_lists(const TransactionHistory& history) {
  ListsOfKeys lists;
  if (list_reads_agree(history)) return lists;
  std::unordered_map<std::uint32_t, std::unordered_map<Value, std::uint32_t>> number_of;
  for (std::uint32_t version = 0; version < history.versions.size(); ++version) {
    const TransactionHistory::Version& known = history.versions[version];
    if (!history.has_order(known.key)) number_of[known.key].emplace(*known.value, version);
  }
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    const auto accesses = history.accesses_of(i);
    const Value& answer = history.operations[i].output;
    if (history.intervals[i].outcome != Outcome::ok || !answer.is_list()) continue;
    if (answer.as_list().size() != accesses.size()) continue;  // it was complained of
    for (std::size_t at = 0; at < accesses.size(); ++at) {
      const std::uint32_t key = accesses[at].key;
      if (accesses[at].is_write || history.has_order(key)) continue;
      const auto told = parse_access(answer.as_list()[at]);
      if (!told || !told->value->is_list()) continue;
      ReadList& list = lists[key].emplace_back();
      list.reader = i;
      for (const Value& value : told->value->as_list()) {
        list.versions.push_back(number_of[key].at(value));
      }
    }
  }
  for (auto& [key, all] : lists) drop_continued(all);
  return lists;
}

void find_in_contradictions(const TransactionHistory& history, PlainFindings& findings) {
  const ListsOfKeys lists = contradictory_lists(history);
  if (lists.empty()) return;
  for (std::uint32_t key = 0; key < history.keys.size(); ++key) {
    const auto of_key = lists.find(key);
    if (of_key == lists.end()) continue;
    for (const ReadList& list : of_key->second) examine_list(history, key, list, findings);
  }
}

}  // namespace faultrig
