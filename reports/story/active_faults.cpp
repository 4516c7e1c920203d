#include "reports/story/active_faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <compare>
#include <functional>
#include <iterator>
#include <set>
#include <utility>

#include "harness/faults/fault_catalog.hpp"
#include "reports/story/application_story.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

bool affects(const FaultRecord& fault, const std::string& node) {
  return std::find(fault.targets.begin(), fault.targets.end(), node) != fault.targets.end();
}

// Whether a cut that a script spelled out, link by link, keeps the node from every other one.
bool cuts_every_link(const FaultRecord& fault, const std::string& node,
                     const std::vector<NodeRecord>& nodes) {
  const Value* links = fault.order.find("links");
  if (links == nullptr || !links->is_list()) return false;
  const auto is_cut = [&](const std::string& from, const std::string& to) {
    const Value::List& all = links->as_list();
    return std::find(all.begin(), all.end(), Value(to_text(Link{from, to}))) != all.end();
  };
  return std::all_of(nodes.begin(), nodes.end(), [&](const NodeRecord& other) {
    return other.name == node || (is_cut(node, other.name) && is_cut(other.name, node));
  });
}

// Whether the fault leaves the node nobody to talk to.
bool isolates(const FaultRecord& fault, Isolation isolation, const std::string& node,
              const std::vector<NodeRecord>& nodes) {
  switch (isolation) {
    case Isolation::none:
      return false;
    case Isolation::whole:
      return true;
    case Isolation::as_listed:
      return cuts_every_link(fault, node, nodes);
  }
  return false;
}

// How the fault had to do with the node that gave the impossible answer; empty when it had nothing
// to, or cut it off only partly.
std::string remark_on(const FaultRecord& fault, const Operation& culprit,
                      const std::vector<NodeRecord>& nodes) {
  const Time asked = culprit.invoke_time;
  const FaultDescription* known = find_fault(fault.kind);
  if (known == nullptr || !affects(fault, culprit.node)) return "";
  const bool is_partition = known->family == FaultFamily::partition;
  if (is_partition && !isolates(fault, known->isolation, culprit.node, nodes)) return "";
  const std::string who = culprit.node + ", which returned the impossible response,";
  if (fault.started > asked) return "";  // it came while the answer was made
  if (in_force(fault, asked, ended_at(culprit))) {
    const std::string since = seconds_between(fault.started, asked);
    // One that was down has answered, so it was up again: there is no phrase for that.
    if (known->phrases.had_been.empty()) return "";
    return fmt::format("{} had {} for {} when the request was sent.", who, known->phrases.had_been,
                       since);
  }
  if (!fault.ended || *fault.ended > asked || known->phrases.had_ended.empty()) {
    return "";
  }
  return fmt::format("{} had {} {} before the request was sent.", who, known->phrases.had_ended,
                     seconds_between(*fault.ended, asked));
}

// Only the last fault that was over when the request was sent is worth a sentence.
void add_remarks(const Operation& culprit, const RunRecord& record, ActiveFaults& faults) {
  const auto is_over = [&](const FaultRecord& fault) {
    return fault.ended && *fault.ended <= culprit.invoke_time;
  };
  std::optional<Time> last_end;
  for (ActiveFault& fault : faults) {
    fault.remark = remark_on(*fault.record, culprit, record.nodes);
    if (!fault.remark.empty() && is_over(*fault.record)) {
      last_end = std::max(last_end, fault.record->ended);
    }
  }
  for (ActiveFault& fault : faults) {
    if (is_over(*fault.record) && fault.record->ended != last_end) fault.remark.clear();
  }
}

// Without times there is only what it was.
std::string words_of(const FaultRecord& fault, bool has_times) {
  const std::string what =
      has_times ? fault_clause(fault) : fmt::format("{}: {}", fault.kind, fault.detail);
  const std::string evidence = evidence_words(fault);
  return fmt::format("#{} {}{}", fault.id, what, evidence.empty() ? "" : " (" + evidence + ")");
}

// A node loses its memory, and perhaps a part of its files.
bool may_lose_data(const FaultRecord& fault) {
  const FaultDescription* known = find_fault(fault.kind);
  // Jepsen's nemesis has its own names.
  if (known == nullptr) return fault.kind.find("kill") != std::string::npos;
  return known->holds_down || known->subject == FaultSubject::crash_points ||
         known->subject == FaultSubject::members ||
         (known->subject == FaultSubject::disks && fault.kind != "disk-slow");
}

// The times and nodes of the cited operations, of which there must be at least one.
class CitedOperations {
 public:
  explicit CitedOperations(std::span<const Operation> operations) {
    for (const Operation& operation : operations) {
      times_.push_back({operation.invoke_time, ended_at(operation)});
      nodes_.insert(operation.node);
    }
    std::ranges::sort(times_, {}, &Times::start);
    for (std::size_t i = 1; i < times_.size(); ++i) {
      times_[i].latest_end = std::max(times_[i].latest_end, times_[i - 1].latest_end);
    }
  }

  Time start() const { return times_.front().start; }
  Time end() const { return times_.back().latest_end; }
  bool overlap(const FaultRecord& fault) const {
    const auto later =
        std::ranges::upper_bound(times_, fault.ended.value_or(Time::max()), {}, &Times::start);
    return later != times_.begin() && std::prev(later)->latest_end >= fault.started;
  }
  // True if it is not known which nodes the fault or the operations involved.
  bool share_node_with(const FaultRecord& fault) const {
    return fault.targets.empty() || nodes_.contains("") ||
           std::ranges::any_of(fault.targets,
                               [&](const auto& node) { return nodes_.contains(node); });
  }

 private:
  struct Times {
    Time start;
    Time latest_end;  // of this operation and those that started before it
  };
  std::vector<Times> times_;
  std::set<std::string> nodes_;
};

// A greater one is a likelier cause. The fields are compared in this order.
struct Suspicion {
  bool is_first_loss = false;  // the first fault of the period that could erase the cited data
  int overlaps = 0;            // one for the cited operations, and one for the period
  bool is_on_cited_node = false;
  bool may_lose_data = false;
  Duration tie_breaker{};
  auto operator<=>(const Suspicion&) const = default;
};

struct Suspect {
  const FaultRecord* fault;
  Suspicion suspicion;
};

ActiveFaults ranked(std::vector<Suspect> suspects, bool has_times) {
  std::ranges::stable_sort(suspects, std::greater<>(), &Suspect::suspicion);
  ActiveFaults faults;
  for (const Suspect& suspect : suspects) {
    faults.push_back({suspect.fault, words_of(*suspect.fault, has_times), ""});
  }
  return faults;
}

}  // namespace

ActiveFaults active_faults(const RunRecord& record, std::span<const Operation> cited,
                           std::optional<SuspectPeriod> period, const Operation* culprit) {
  if (cited.empty()) return {};
  const CitedOperations operations(cited);
  const Time from = period ? std::min(operations.start(), period->from) : operations.start();
  const Time to = period ? std::max(operations.end(), period->to) : operations.end();
  std::vector<Suspect> suspects;
  bool has_first_loss = false;
  for (const FaultRecord& fault : record.faults) {
    if (!fault.took_effect || !in_force(fault, from, to)) continue;
    const bool is_in_period = period && in_force(fault, period->from, period->to);
    Suspicion suspicion;
    suspicion.overlaps = (operations.overlap(fault) ? 1 : 0) + (is_in_period ? 1 : 0);
    suspicion.is_on_cited_node = operations.share_node_with(fault);
    suspicion.may_lose_data = may_lose_data(fault);
    suspicion.is_first_loss = !has_first_loss && is_in_period && fault.started >= period->from &&
                              suspicion.is_on_cited_node && suspicion.may_lose_data;
    has_first_loss = has_first_loss || suspicion.is_first_loss;
    // The earliest of those that overlap something, and the latest of the others.
    suspicion.tie_breaker = suspicion.overlaps > 0 ? -fault.started : fault.started;
    suspects.push_back({&fault, suspicion});
  }
  ActiveFaults faults = ranked(std::move(suspects), has_times(cited.front()));
  if (culprit != nullptr) add_remarks(*culprit, record, faults);
  return faults;
}

ActiveFaults faults_before(const RunRecord& record, Time time, const NodeName& node,
                           std::optional<Time> last_good) {
  const bool has_services = is_application(record);
  std::vector<Suspect> suspects;
  for (const FaultRecord& fault : record.faults) {
    if (!fault.took_effect || fault.started > time) continue;
    Suspicion suspicion;
    suspicion.is_on_cited_node = affects(fault, node);
    suspicion.may_lose_data = suspicion.is_on_cited_node && may_lose_data(fault);
    suspicion.is_first_loss = suspicion.may_lose_data && last_good && fault.started >= *last_good;
    // An application's service also suffers from the faults of those that it depends on.
    if (has_services && last_good && fault.ended.value_or(Time::max()) >= *last_good) {
      suspicion.is_first_loss = true;
    }
    if (suspicion.is_first_loss) last_good.reset();
    suspicion.tie_breaker = fault.started;
    suspects.push_back({&fault, suspicion});
  }
  return ranked(std::move(suspects), true);
}

}  // namespace faultrig
