#include "checkers/transactions/dependency_graph.hpp"

#include <algorithm>
#include <stdexcept>
#include <unordered_map>
#include <utility>

#include "checkers/history/compact/large_pages.hpp"
#include "checkers/transactions/transaction_effects.hpp"

namespace faultrig {
namespace {

using transaction_numbers::none;

struct Source {
  std::uint32_t node;
  Dependency kind;
};

// Something of a group, a key or a version, so that groups can be sorted together.
struct Member {
  std::uint32_t group;
  std::uint32_t transaction;
  Dependency kind = Dependency::read_write;  // to whoever writes over what it read
  friend auto operator<=>(const Member&, const Member&) = default;
};

// `is_changed`: the reader wrote the key after that.
Dependency missed_by(const TransactionHistory::Access& read, bool is_changed) {
  if (read.is_unmatched) return Dependency::predicate_write;
  return is_changed ? Dependency::changed : Dependency::read_write;
}

class GraphBuilder {
 public:
  GraphBuilder(const TransactionHistory& history, const GraphOptions& options)
      : history_(history),
        orders_(history, options.ranks),
        has_all_missed_(options.has_transitive_read_edges),
        nodes_(history.size()) {
    reserve_large(edges_, history.accesses.size() * 2 + std::size_t{history.size()} * 3);
    add_chains();
    if (has_all_missed_) add_relays_of_chains();
    add_reads();
    const bool is_register = history_.kind == TransactionHistory::Kind::registers;
    if (options.has_anti_dependencies || !is_register) add_open_versions();
    if (is_register && options.has_anti_dependencies) {
      add_updates(options.pairs);
    } else {
      add_pairs(options.pairs, {});
    }
    if (options.has_sessions) add_sessions();
    if (options.has_real_time) add_real_time();
  }

  DependencyGraph graph() const { return {history_.size(), nodes_, edges_}; }

 private:
  std::uint32_t writer_of(std::uint32_t version) const { return history_.versions[version].writer; }

  void add(std::uint32_t from, std::uint32_t to, Dependency kind) {
    if (from == to) return;
    edges_.push_back({from, {to, static_cast<std::uint32_t>(kind)}});
  }

  std::uint32_t new_node() {
    if (nodes_ + 1 >= DependencyGraph::max_nodes) throw std::length_error("too many transactions");
    return nodes_++;
  }

  void add_chains() {
    for (std::uint32_t key = 0; key < history_.keys.size(); ++key) {
      const auto chain = orders_.chain_of(key);
      for (std::size_t i = 1; i < chain.size(); ++i) {
        add(writer_of(chain[i - 1]), writer_of(chain[i]), Dependency::write_write);
      }
    }
  }

  // Two for each version: one leads to its writer and to the next version's, for those who missed
  // it; the other is reached from its writer and from the previous version's, for those who saw it.
  void add_relays_of_chains() {
    for (std::uint32_t key = 0; key < history_.keys.size(); ++key) {
      const auto chain = orders_.chain_of(key);
      relays_.push_back(nodes_);
      for (std::size_t i = 0; i < chain.size(); ++i) {
        const std::uint32_t relay = new_node();
        add(relay, writer_of(chain[i]), Dependency::relay);
        if (i + 1 < chain.size()) add(relay, relay + 1, Dependency::relay);
      }
      seen_relays_.push_back(nodes_);
      for (std::size_t i = 0; i < chain.size(); ++i) {
        const std::uint32_t relay = new_node();
        add(writer_of(chain[i]), relay, Dependency::write_read);
        if (i > 0) add(relay - 1, relay, Dependency::relay);
      }
    }
  }

  // Stops before the reader's own appends, through which it would depend on itself.
  void add_all_seen(std::uint32_t reader, std::uint32_t key, std::uint32_t place) {
    for (const TransactionHistory::Access& access : history_.accesses_of(reader)) {
      if (!access.is_write || access.key != key) continue;
      place = std::min(place, orders_.position_of(access.version));
    }
    if (place > 0) add(seen_relays_[key] + place - 1, reader, Dependency::relay);
  }

  // What the reader writes itself does not come after it.
  void add_all_missed(std::uint32_t reader, const TransactionHistory::Access& read,
                      Dependency missed, std::uint32_t place) {
    const auto chain = orders_.chain_of(read.key);
    std::uint32_t next = place;
    for (const TransactionHistory::Access& access : history_.accesses_of(reader)) {
      if (!access.is_write || access.key != read.key) continue;
      const std::uint32_t position = orders_.position_of(access.version);
      if (position != none) next = std::max(next, position + 1);
    }
    for (std::uint32_t i = place; i < next; ++i) add(reader, writer_of(chain[i]), missed);
    if (next < chain.size()) add(reader, relays_[read.key] + next, missed);
    if (!orders_.unordered_of(read.key).empty()) at_end_.push_back({read.key, reader, missed});
  }

  // From the last access to the first, so that it is known which keys are written after a read.
  void add_reads() {
    std::vector<std::uint32_t> written(history_.keys.size(), none);
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      if (!history_.is_committed[i]) continue;
      const auto accesses = history_.accesses_of(i);
      for (std::size_t at = accesses.size(); at-- > 0;) {
        const TransactionHistory::Access& access = accesses[at];
        history_.prefetch_after(access);
        if (access.is_write) {
          written[access.key] = i;
        } else {
          add_read(i, access, missed_by(access, written[access.key] == i));
        }
      }
    }
  }

  void add_read(std::uint32_t reader, const TransactionHistory::Access& read, Dependency missed) {
    const Dependency seen = read.is_unmatched ? Dependency::predicate_read : Dependency::write_read;
    const std::uint32_t place = orders_.observed_prefix(read);
    if (place == none) {
      if (read.version >= TransactionHistory::initial) return;
      const TransactionHistory::Version& version = history_.versions[read.version];
      const bool is_certain = !version.is_ambiguous && version.writer < history_.size() &&
                              history_.is_committed[version.writer];
      if (is_certain) add(version.writer, reader, seen);
      return;
    }
    const auto chain = orders_.chain_of(read.key);
    // A list that ends with the reader's own appends shows what came before them.
    const bool is_list = history_.kind == TransactionHistory::Kind::lists;
    std::uint32_t others = place;
    while (is_list && others > 0 && writer_of(chain[others - 1]) == reader) --others;
    if (others > 0) add(writer_of(chain[others - 1]), reader, seen);
    if (has_all_missed_) {
      add_all_seen(reader, read.key, place);
      add_all_missed(reader, read, missed, place);
    } else if (place < chain.size()) {
      add(reader, writer_of(chain[place]), missed);
      // A register's other versions follow that one, and not each other.
      const bool is_register = history_.kind == TransactionHistory::Kind::registers;
      if (is_register && !orders_.unordered_of(read.key).empty()) {
        at_end_.push_back({read.key, reader, missed});
      }
    } else if (!orders_.unordered_of(read.key).empty()) {
      at_end_.push_back({read.key, reader, missed});
    }
  }

  // What is open comes after the chain, and so after whoever read all of that.
  void add_open_versions() {
    std::sort(at_end_.begin(), at_end_.end());
    auto reader = at_end_.begin();
    for (std::uint32_t key = 0; key < history_.keys.size(); ++key) {
      const auto open = orders_.unordered_of(key);
      if (open.empty()) continue;
      std::vector<Source> sources;
      const auto chain = orders_.chain_of(key);
      if (!chain.empty()) sources.push_back({writer_of(chain.back()), Dependency::write_write});
      while (reader != at_end_.end() && reader->group < key) ++reader;
      for (; reader != at_end_.end() && reader->group == key; ++reader) {
        sources.push_back({reader->transaction, reader->kind});
      }
      std::vector<std::uint32_t> writers;
      for (const std::uint32_t version : open) writers.push_back(writer_of(version));
      connect(sources, std::move(writers));
    }
  }

  // Registers: whoever reads a version and then writes the key writes a later one, so the other
  // readers of that version come before. So they do before who wrote one that is known to be later.
  void add_updates(std::span<const VersionPair> pairs) {
    std::vector<Member> readers, updaters;
    std::vector<std::uint32_t> written(history_.keys.size(), none);
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      if (!history_.is_committed[i]) continue;
      const auto accesses = history_.accesses_of(i);
      for (std::size_t at = accesses.size(); at-- > 0;) {
        const TransactionHistory::Access& access = accesses[at];
        if (access.is_write) {
          written[access.key] = i;
        } else if (access.version < TransactionHistory::initial &&
                   orders_.position_of(access.version) == none && writer_of(access.version) != i) {
          const bool is_changed = written[access.key] == i;
          readers.push_back({access.version, i, missed_by(access, is_changed)});
          if (is_changed) updaters.push_back({access.version, i});
        }
      }
    }
    std::sort(readers.begin(), readers.end());
    std::sort(updaters.begin(), updaters.end());
    add_pairs(pairs, readers);
    auto reader = readers.begin();
    for (auto updater = updaters.begin(); updater != updaters.end();) {
      const std::uint32_t version = updater->group;
      std::vector<std::uint32_t> targets;
      for (; updater != updaters.end() && updater->group == version; ++updater) {
        targets.push_back(updater->transaction);
      }
      while (reader->group < version) ++reader;
      std::vector<Source> sources;
      for (; reader != readers.end() && reader->group == version; ++reader) {
        sources.push_back({reader->transaction, reader->kind});
      }
      connect(sources, std::move(targets));
    }
  }

  bool is_committed(std::uint32_t writer) const {
    return writer < history_.size() && history_.is_committed[writer];
  }

  void add_pairs(std::span<const VersionPair> pairs, const std::vector<Member>& readers) {
    auto reader = readers.begin();
    for (const VersionPair& pair : pairs) {
      const std::uint32_t from = writer_of(pair.earlier), to = writer_of(pair.later);
      if (!is_committed(to)) continue;
      if (is_committed(from)) add(from, to, Dependency::write_write);
      while (reader != readers.end() && reader->group < pair.earlier) ++reader;
      for (auto one = reader; one != readers.end() && one->group == pair.earlier; ++one) {
        add(one->transaction, to, one->kind);
      }
    }
  }

  // Each source before each target but itself. Beyond a few, through two rows of relays: one passes
  // on to all targets from a place on, the other to all up to a place.
  void connect(const std::vector<Source>& sources, std::vector<std::uint32_t> targets) {
    std::sort(targets.begin(), targets.end());
    targets.erase(std::unique(targets.begin(), targets.end()), targets.end());
    if (sources.empty() || targets.empty()) return;
    if (sources.size() * targets.size() <= 4 * (sources.size() + targets.size())) {
      for (const Source& source : sources) {
        for (const std::uint32_t target : targets) add(source.node, target, source.kind);
      }
      return;
    }
    const std::size_t count = targets.size();
    std::vector<std::uint32_t> onwards(count), back(count);
    for (std::size_t i = 0; i < count; ++i) {
      back[i] = new_node();
      add(back[i], targets[i], Dependency::relay);
      if (i > 0) add(back[i], back[i - 1], Dependency::relay);
    }
    for (std::size_t i = count; i-- > 0;) {
      onwards[i] = new_node();
      add(onwards[i], targets[i], Dependency::relay);
      if (i + 1 < count) add(onwards[i], onwards[i + 1], Dependency::relay);
    }
    for (const Source& source : sources) {
      const auto self = std::lower_bound(targets.begin(), targets.end(), source.node);
      const auto place = static_cast<std::size_t>(self - targets.begin());
      const bool is_target = self != targets.end() && *self == source.node;
      if (!is_target) {
        add(source.node, onwards[0], source.kind);
        continue;
      }
      if (place + 1 < count) add(source.node, onwards[place + 1], source.kind);
      if (place > 0) add(source.node, back[place - 1], source.kind);
    }
  }

  void add_sessions() {
    std::unordered_map<ProcessId, std::uint32_t> last;
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      if (!history_.is_committed[i]) continue;
      const auto [before, is_first] = last.try_emplace(history_.intervals[i].process, i);
      if (!is_first) add(std::exchange(before->second, i), i, Dependency::session);
    }
  }

  // The moments at which something begins after something has ended, one after the other.
  void add_real_time() {
    std::uint32_t moment = none;
    bool is_passed = false;  // something has begun since: what ends now needs the next moment
    for (const TransactionBoundary& event : transaction_boundaries(history_)) {
      if (event.transaction == none) continue;
      if (!event.is_end) {
        if (moment != none) add(moment, event.transaction, Dependency::relay);
        is_passed = true;
        continue;
      }
      if (moment == none || is_passed) {
        const std::uint32_t next = new_node();
        if (moment != none) add(moment, next, Dependency::relay);
        moment = next;
        is_passed = false;
      }
      add(event.transaction, moment, Dependency::real_time);
    }
  }

  const TransactionHistory& history_;
  const VersionOrders orders_;
  const bool has_all_missed_;
  std::vector<std::uint32_t> relays_, seen_relays_;  // of a key: the first of its chain
  std::uint32_t nodes_;
  std::vector<DependencyGraph::FullEdge> edges_;
  std::vector<Member> at_end_;  // by key, who read all of its chain
};

class ComponentSearch {
 public:
  explicit ComponentSearch(const DependencyGraph& graph)
      : graph_(graph), index_(graph.nodes(), 0), next_edge_(graph.nodes(), 0) {
    found_.of.assign(graph.nodes(), Components::none);
  }

  Components search() {
    for (std::uint32_t node = 0; node < graph_.nodes(); ++node) {
      if (index_[node] == 0) visit_from(node);
    }
    return std::move(found_);
  }

 private:
  static constexpr std::uint32_t left =
      ~std::uint32_t{0};  // index of nodes whose component is known

  void enter(std::uint32_t node) {
    index_[node] = ++count_;
    path_.push_back({node, count_});
    stack_.push_back(node);
  }

  void visit_from(std::uint32_t root) {
    enter(root);
    while (!path_.empty()) {
      const std::uint32_t node = path_.back().node;
      const auto edges = graph_.edges_of(node);
      std::uint32_t& next = next_edge_[node];
      if (next == edges.size()) {
        leave();
        continue;
      }
      const std::uint32_t to = edges[next++].to;
      if (index_[to] == 0) {
        enter(to);
      } else if (index_[to] != left) {
        path_.back().low = std::min(path_.back().low, index_[to]);
      }
    }
  }

  void leave() {
    const Visit visit = path_.back();
    path_.pop_back();
    if (!path_.empty()) path_.back().low = std::min(path_.back().low, visit.low);
    if (visit.low != index_[visit.node]) return;
    std::size_t begin = stack_.size() - 1;
    while (stack_[begin] != visit.node) --begin;
    const std::size_t size = stack_.size() - begin;
    for (std::size_t i = begin; i < stack_.size(); ++i) {
      index_[stack_[i]] = left;
      if (size > 1) found_.of[stack_[i]] = static_cast<std::uint32_t>(found_.sizes.size());
    }
    stack_.resize(begin);
    if (size > 1) found_.sizes.push_back(static_cast<std::uint32_t>(size));
  }

  struct Visit {
    std::uint32_t node;
    std::uint32_t low;
  };
  const DependencyGraph& graph_;
  Components found_;
  std::vector<std::uint32_t> index_;  // from 1 in the order of visits; 0: not visited
  std::vector<std::uint32_t> next_edge_;
  std::vector<Visit> path_;
  std::vector<std::uint32_t> stack_;
  std::uint32_t count_ = 0;
};

}  // namespace

DependencyGraph::DependencyGraph(std::uint32_t transactions, std::uint32_t nodes,
                                 std::span<const FullEdge> edges)
    : transactions_(transactions), begin_(std::size_t{nodes} + 1, 0), edges_(edges.size()) {
  for (const FullEdge& edge : edges) ++begin_[edge.from];
  std::uint32_t sum = 0;
  for (std::uint32_t& count : begin_) count = sum += count;
  for (std::size_t i = edges.size(); i-- > 0;) edges_[--begin_[edges[i].from]] = edges[i].edge;
}

DependencyGraph dependency_graph(const TransactionHistory& history, const GraphOptions& options) {
  if (history.size() >= DependencyGraph::max_nodes / 4) {
    throw std::length_error("too many transactions");
  }
  return GraphBuilder(history, options).graph();
}

Components strong_components(const DependencyGraph& graph) {
  return ComponentSearch(graph).search();
}

CyclicSubgraph cyclic_subgraph_of(const DependencyGraph& whole) {
  const Components components = strong_components(whole);
  std::vector<std::uint32_t> transactions, members;
  if (!components.empty()) {
    for (std::uint32_t node = 0; node < whole.nodes(); ++node) {
      if (components.of[node] != Components::none) members.push_back(node);
      if (components.of[node] != Components::none && whole.is_transaction(node)) {
        transactions.push_back(node);
      }
    }
  }
  // Transactions have the lower numbers already, so the order of members keeps them first.
  const auto number_of = [&](std::uint32_t node) {
    return static_cast<std::uint32_t>(std::lower_bound(members.begin(), members.end(), node) -
                                      members.begin());
  };
  std::vector<DependencyGraph::FullEdge> edges;
  for (std::uint32_t i = 0; i < members.size(); ++i) {
    for (const DependencyGraph::Edge edge : whole.edges_of(members[i])) {
      if (components.of[edge.to] != components.of[members[i]]) continue;
      edges.push_back({i, {number_of(edge.to), edge.kind}});
    }
  }
  return {DependencyGraph(static_cast<std::uint32_t>(transactions.size()),
                          static_cast<std::uint32_t>(members.size()), edges),
          std::move(transactions)};
}

}  // namespace faultrig
