#include "checkers/transactions/isolation_evidence.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "checkers/transactions/access_text.hpp"
#include "checkers/transactions/cycles.hpp"
#include "checkers/transactions/dependency_graph.hpp"
#include "checkers/transactions/known_writers.hpp"
#include "checkers/transactions/version_order.hpp"

namespace faultrig {

// A read that proves that one version of a key precedes another, which a cycle can cite.
//
// A list's witness read the earlier version followed by the later one, or without it, since lists
// grow at their ends. A register's witness read the later version after it had seen the writer of
// the earlier one, directly or indirectly; in the opposite order its read would be stale. Cost:
// linear for each pair, plus a graph that is built on first use.
struct OrderWitness {
  // The last one read the key as `shown`. For a register the others lead from the writer of the
  // earlier version to that reader, each seen by the next one, or followed by it in its session;
  // where they lead to the writer of the later version, nothing was `shown`. That first writer is
  // among them unless it is `from`.
  std::vector<std::uint32_t> transactions;
  Value shown;
};

class OrderWitnesses {
 public:
  explicit OrderWitnesses(const TransactionHistory& history) : history_(history) {}

  // Nobody where `from` or `to` show it themselves, or no single reader does.
  OrderWitness find(std::uint32_t from, std::uint32_t to, const VersionPair& versions);

 private:
  const Value* list_that_tells(std::uint32_t reader, const VersionPair& versions) const;
  OrderWitness reader_of_list(std::uint32_t from, std::uint32_t to,
                              const VersionPair& versions) const;
  OrderWitness reader_of_register(std::uint32_t from, const VersionPair& versions);
  bool reads(std::uint32_t reader, std::uint32_t version) const;

  const TransactionHistory& history_;
  std::optional<DependencyGraph> causes_;
};

namespace {

using Access = TransactionHistory::Access;
using Step = NotIsolated::Step;
using Reason = NotIsolated::Reason;
constexpr std::uint32_t nothing = TransactionHistory::none;

class EvidenceWriter {
 public:
  // `pairs`: versions whose order no read tells.
  EvidenceWriter(const TransactionHistory& history, std::span<const VersionPair> pairs)
      : history_(history), pairs_(pairs), orders_(history, {}), witnesses_(history) {}

  NotIsolated::Anomaly anomaly_of(const IsolationResult::FoundCycle& found) {
    NotIsolated::Anomaly anomaly;
    anomaly.name = found.name.empty() ? cycle_name(found.cycle) : found.name;
    anomaly.forbidden = to_string(found.forbidden_from);
    std::vector<std::uint32_t> members;
    for (const Cycle::Step& step : found.cycle.steps) members.push_back(step.transaction);
    const std::size_t count = members.size();
    std::vector<OrderWitness> witnesses(count);
    for (std::size_t i = 0; i < count; ++i) {
      const std::uint32_t from = found.cycle.steps[i].transaction;
      const std::uint32_t to = found.cycle.steps[(i + 1) % count].transaction;
      VersionPair versions{nothing, nothing};
      if (!found.versions.empty()) versions = found.versions[i];
      anomaly.circle.push_back(explained(from, to, found.cycle.steps[i].next, versions));
      witnesses[i] = witnesses_.find(from, to, versions);
      for (const std::uint32_t one : witnesses[i].transactions) members.push_back(one);
    }
    add_operations(members, anomaly);
    for (std::size_t i = 0; i < count; ++i) {
      Step& step = anomaly.circle[i];
      step.from = place_of(members, found.cycle.steps[i].transaction);
      step.to = place_of(members, found.cycle.steps[(i + 1) % count].transaction);
      for (const std::uint32_t one : witnesses[i].transactions) {
        step.shown_by.push_back(place_of(members, one));
      }
      step.shown = std::move(witnesses[i].shown);
    }
    return anomaly;
  }

  NotIsolated::Anomaly anomaly_of(const PlainFinding& finding, std::uint64_t count) const {
    NotIsolated::Anomaly anomaly;
    anomaly.name = to_string(finding.anomaly);
    anomaly.forbidden = to_string(weakest_forbidding_level(finding.anomaly));
    anomaly.count = count;
    std::vector<std::uint32_t> members = {finding.transaction};
    const bool has_other = finding.other < history_.size() && finding.other != finding.transaction;
    if (has_other) members.push_back(finding.other);
    const bool has_witness = finding.witness < history_.size();
    if (has_witness) members.push_back(finding.witness);
    add_operations(members, anomaly);
    if (has_witness) anomaly.witness = place_of(members, finding.witness);
    anomaly.reader = place_of(members, finding.transaction);
    if (has_other) anomaly.writer = place_of(members, finding.other);
    anomaly.key = *history_.keys[finding.key].name;
    if (finding.version < TransactionHistory::initial) {
      anomaly.value = *history_.versions[finding.version].value;
    }
    return anomaly;
  }

 private:
  // In order of invocation, which is that of their numbers.
  void add_operations(std::vector<std::uint32_t>& members, NotIsolated::Anomaly& anomaly) const {
    std::sort(members.begin(), members.end());
    members.erase(std::unique(members.begin(), members.end()), members.end());
    for (const std::uint32_t member : members) {
      anomaly.operations.push_back(history_.operations[member]);
    }
  }

  static std::size_t place_of(const std::vector<std::uint32_t>& members, std::uint32_t member) {
    return static_cast<std::size_t>(std::lower_bound(members.begin(), members.end(), member) -
                                    members.begin());
  }

  // `versions`: those that the order of two writes is about, if that is known; else they are found.
  // For an edge by a missed write, they are the version that was read and the one that was missed.
  Step explained(std::uint32_t from, std::uint32_t to, Dependency kind,
                 VersionPair& versions) const {
    switch (kind) {
      case Dependency::write_write:
        return versions.earlier == nothing ? next_write(from, to, versions) : ordered(versions);
      case Dependency::write_read:
      case Dependency::predicate_read:
        return read_of(from, to);
      case Dependency::read_write:
      case Dependency::changed:
      case Dependency::predicate_write:
        return missed_write(from, to, versions);
      case Dependency::session:
        return {0, 0, Reason::session};
      case Dependency::real_time:
      case Dependency::relay:
        break;
    }
    return {0, 0, Reason::real_time};
  }

  Value value_of(std::uint32_t version) const {
    if (version < TransactionHistory::initial) return *history_.versions[version].value;
    return history_.start != nullptr ? *history_.start : Value();
  }

  Value held_from_start(std::uint32_t key) const {
    const auto held = std::ranges::find_if(history_.versions, [&](const auto& version) {
      return version.key == key && version.writer == TransactionHistory::initial;
    });
    return held == history_.versions.end() ? value_of(TransactionHistory::initial) : *held->value;
  }

  // What the read showed, as the client was told.
  Value told(const Access& read) const {
    if (history_.kind == TransactionHistory::Kind::registers) {
      return read.version == TransactionHistory::initial ? held_from_start(read.key)
                                                         : value_of(read.version);
    }
    Value::List list;
    for (std::uint32_t i = 0; i < read.length; ++i) {
      list.push_back(value_of(history_.order_of(read.key)[i]));
    }
    return Value(std::move(list));
  }

  // The version of the key that comes right after `place` versions, if `writer` wrote it; or one
  // that nobody read.
  std::uint32_t next_of(std::uint32_t key, std::uint32_t place, std::uint32_t writer) const {
    const auto chain = orders_.chain_of(key);
    if (place < chain.size()) {
      return history_.versions[chain[place]].writer == writer ? chain[place] : nothing;
    }
    for (const std::uint32_t version : orders_.unordered_of(key)) {
      if (history_.versions[version].writer == writer) return version;
    }
    return nothing;
  }

  Step ordered(const VersionPair& versions) const {
    const Value& key = *history_.keys[history_.versions[versions.later].key].name;
    return {
        0, 0, Reason::wrote_next, key, {}, value_of(versions.earlier), value_of(versions.later)};
  }

  Step next_write(std::uint32_t from, std::uint32_t to, VersionPair& versions) const {
    for (const Access& access : history_.accesses_of(from)) {
      if (!access.is_write) continue;
      const std::uint32_t position = orders_.position_of(access.version);
      if (position == nothing) continue;
      const std::uint32_t next = next_of(access.key, position + 1, to);
      if (next == nothing) continue;
      versions = {access.version, next};
      return ordered(versions);
    }
    return inferred(from, to, Reason::wrote_next, versions);
  }

  // By an order of two versions that no read tells.
  Step inferred(std::uint32_t from, std::uint32_t to, Reason reason, VersionPair& versions) const {
    const bool is_missed = reason == Reason::missed_it;
    for (const Access& earlier : history_.accesses_of(from)) {
      if (earlier.is_write == is_missed || earlier.version >= TransactionHistory::initial) continue;
      for (const Access& later : history_.accesses_of(to)) {
        const VersionPair pair{earlier.version, later.version};
        if (!later.is_write || later.key != earlier.key) continue;
        if (!std::binary_search(pairs_.begin(), pairs_.end(), pair)) continue;
        versions = pair;
        Step step{0, 0, reason, *history_.keys[later.key].name};
        (is_missed ? step.read : step.earlier) = value_of(earlier.version);
        step.later = value_of(later.version);
        step.is_inferred = true;
        return step;
      }
    }
    return {0, 0, reason};
  }

  Step read_of(std::uint32_t from, std::uint32_t to) const {
    for (const Access& access : history_.accesses_of(to)) {
      if (access.is_write || access.version >= TransactionHistory::initial) continue;
      const std::uint32_t place = orders_.observed_prefix(access);
      const auto chain = orders_.chain_of(access.key);
      const std::uint32_t version =
          place == nothing || place == 0 ? access.version : chain[place - 1];
      if (history_.versions[version].writer != from) continue;
      return {
          0, 0, Reason::read_it, *history_.keys[access.key].name, told(access), value_of(version)};
    }
    // An element before the end of a list.
    for (const Access& read : history_.accesses_of(to)) {
      if (read.is_write || !history_.has_order(read.key)) continue;
      for (const std::uint32_t element : history_.order_of(read.key).first(read.length)) {
        if (history_.versions[element].writer != from) continue;
        const Value& key = *history_.keys[read.key].name;
        return {0, 0, Reason::read_it, key, told(read), value_of(element)};
      }
    }
    return {0, 0, Reason::read_it};
  }

  Step missed_write(std::uint32_t from, std::uint32_t to, VersionPair& versions) const {
    for (const Access& access : history_.accesses_of(from)) {
      if (access.is_write || access.version == nothing) continue;
      const std::uint32_t place = orders_.observed_prefix(access);
      const std::uint32_t next =
          place == nothing ? update_of(access, to) : next_of(access.key, place, to);
      if (next == nothing) continue;
      return {0,
              0,
              Reason::missed_it,
              *history_.keys[access.key].name,
              told(access),
              {},
              value_of(next)};
    }
    for (const Access& read : history_.accesses_of(from)) {
      if (read.is_write || orders_.observed_prefix(read) == nothing) continue;
      for (const Access& write : history_.accesses_of(to)) {
        const std::uint32_t position =
            write.is_write ? orders_.position_of(write.version) : nothing;
        if (write.key != read.key || position == nothing ||
            position < orders_.observed_prefix(read)) {
          continue;
        }
        return {0,          0,  Reason::missed_it,      *history_.keys[read.key].name,
                told(read), {}, value_of(write.version)};
      }
    }
    return inferred(from, to, Reason::missed_it, versions);
  }

  // The version of a register that `writer` wrote after it had read the same version.
  std::uint32_t update_of(const Access& read, std::uint32_t writer) const {
    bool has_read = false;
    for (const Access& access : history_.accesses_of(writer)) {
      if (access.key != read.key) continue;
      if (access.is_write && has_read) return access.version;
      has_read = has_read || (!access.is_write && access.version == read.version);
    }
    return nothing;
  }

  const TransactionHistory& history_;
  std::span<const VersionPair> pairs_;
  const VersionOrders orders_;
  OrderWitnesses witnesses_;
};

std::vector<std::string> names_of(const std::vector<IsolationLevel>& levels) {
  std::vector<std::string> names;
  for (const IsolationLevel level : levels) names.emplace_back(to_string(level));
  return names;
}

}  // namespace

using transaction_numbers::none;

OrderWitness OrderWitnesses::find(std::uint32_t from, std::uint32_t to,
                                  const VersionPair& versions) {
  if (versions.earlier >= history_.versions.size()) return {};
  if (history_.kind == TransactionHistory::Kind::lists) return reader_of_list(from, to, versions);
  // What comes first needs no witness.
  return history_.versions[versions.earlier].position == none ? reader_of_register(from, versions)
                                                              : OrderWitness{};
}

// A list that was read with the earlier version and, if at all, the later one behind it.
const Value* OrderWitnesses::list_that_tells(std::uint32_t reader,
                                             const VersionPair& versions) const {
  const auto accesses = history_.accesses_of(reader);
  const Value& answer = history_.operations[reader].output;
  if (history_.intervals[reader].outcome != Outcome::ok || !answer.is_list()) return nullptr;
  if (answer.as_list().size() != accesses.size()) return nullptr;
  for (std::size_t i = 0; i < accesses.size(); ++i) {
    if (accesses[i].is_write || accesses[i].key != history_.versions[versions.earlier].key) {
      continue;
    }
    const auto told = parse_access(answer.as_list()[i]);
    if (!told || !told->value->is_list()) continue;
    const Value::List& list = told->value->as_list();
    const auto earlier =
        std::find(list.begin(), list.end(), *history_.versions[versions.earlier].value);
    const auto later = std::find(list.begin(), earlier, *history_.versions[versions.later].value);
    if (earlier != list.end() && later == earlier) return told->value;
  }
  return nullptr;
}

OrderWitness OrderWitnesses::reader_of_list(std::uint32_t from, std::uint32_t to,
                                            const VersionPair& versions) const {
  if (list_that_tells(from, versions) != nullptr || list_that_tells(to, versions) != nullptr) {
    return {};
  }
  const std::uint32_t longest =
      history_.keys[history_.versions[versions.earlier].key].longest_reader;
  if (longest != none) {
    if (const Value* list = list_that_tells(longest, versions)) return {{longest}, *list};
  }
  for (std::uint32_t reader = 0; reader < history_.size(); ++reader) {
    if (const Value* list = list_that_tells(reader, versions)) return {{reader}, *list};
  }
  return {};
}

bool OrderWitnesses::reads(std::uint32_t reader, std::uint32_t version) const {
  const auto accesses = history_.accesses_of(reader);
  return std::any_of(accesses.begin(), accesses.end(), [&](const auto& access) {
    return !access.is_write && access.version == version;
  });
}

OrderWitness OrderWitnesses::reader_of_register(std::uint32_t from, const VersionPair& versions) {
  const std::uint32_t writer = history_.versions[versions.earlier].writer;
  const std::uint32_t other = history_.versions[versions.later].writer;
  if (!causes_) causes_ = dependency_graph(history_, {true, false, {}, {}, false});
  std::vector<std::uint32_t> before(causes_->nodes(), none), queue = {writer};
  before[writer] = writer;
  for (std::size_t at = 0; at < queue.size(); ++at) {
    for (const DependencyGraph::Edge edge : causes_->edges_of(queue[at])) {
      const Dependency kind = edge.dependency();
      if ((!is_read_dependency(kind) && kind != Dependency::session) || before[edge.to] != none)
        continue;
      before[edge.to] = queue[at];
      queue.push_back(edge.to);
      if (edge.to != other && !reads(edge.to, versions.later)) continue;
      OrderWitness witness;
      if (edge.to != other) witness.shown = *history_.versions[versions.later].value;
      for (std::uint32_t one = edge.to; one != writer; one = before[one]) {
        witness.transactions.push_back(one);
      }
      if (writer != from) witness.transactions.push_back(writer);
      std::reverse(witness.transactions.begin(), witness.transactions.end());
      return witness;
    }
  }
  return {};
}

NotIsolated isolation_evidence(const TransactionHistory& history, const IsolationResult& answer,
                               IsolationLevel level) {
  EvidenceWriter writer(history, answer.pairs);
  NotIsolated evidence;
  evidence.level = to_string(level);
  // A cycle tells it better.
  const bool has_own_cycle = std::ranges::any_of(answer.cycles, [](const auto& found) {
    return found.forbidden_from == IsolationLevel::strong_session_read_atomic && !found.is_of_level;
  });
  for (std::size_t i = 0; i < answer.plain.first.size(); ++i) {
    const PlainAnomaly anomaly = answer.plain.first[i].anomaly;
    if (!implies(level, weakest_forbidding_level(anomaly))) continue;
    if (anomaly == PlainAnomaly::forgotten_write && has_own_cycle) continue;
    evidence.anomalies.push_back(writer.anomaly_of(answer.plain.first[i], answer.plain.counts[i]));
  }
  const std::vector<bool> only_reads = transactions_that_only_read(history);
  for (const IsolationResult::FoundCycle& found : answer.cycles) {
    const bool is_forbidden =
        implies(level, found.forbidden_from) ||
        (!found.is_of_level && forbids(forbidden_cycles_of(level), found.cycle, only_reads));
    if (is_forbidden) evidence.anomalies.push_back(writer.anomaly_of(found));
  }
  bool is_illustrated = false;
  if (answer.guessed && evidence.anomalies.empty() && answer[level] == Validity::invalid) {
    evidence.anomalies =
        isolation_evidence(answer.guessed->history, answer.guessed->answer, level).anomalies;
    std::erase_if(evidence.anomalies, [](const auto& one) { return one.operations.empty(); });
    is_illustrated = !evidence.anomalies.empty();
  }
  for (const IsolationLevel broken : answer.without_order) {
    if (!implies(level, broken)) continue;
    NotIsolated::Anomaly anomaly;
    anomaly.name = is_illustrated ? "no-version" : "no-order";
    anomaly.forbidden = to_string(broken);
    evidence.anomalies.push_back(std::move(anomaly));
  }
  evidence.broken = names_of(answer.weakest_violated());
  evidence.kept = names_of(answer.strongest_satisfied());
  return evidence;
}

}  // namespace faultrig
