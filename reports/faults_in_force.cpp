#include "reports/faults_in_force.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/faults/fault_catalog.hpp"
#include "harness/faults/link.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

bool strikes(const FaultRecord& fault, const std::string& node) {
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
  if (known == nullptr || !strikes(fault, culprit.node)) return "";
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

// The same, but of the faults that were over by then only the last is worth a sentence.
std::string last_remark_on(const FaultRecord& fault, const Operation& culprit,
                           const RunRecord& record) {
  const std::string remark = remark_on(fault, culprit, record.nodes);
  const Time asked = culprit.invoke_time;
  const auto is_later = [&](const FaultRecord& other) {
    return other.took_effect && other.ended && fault.ended && *other.ended > *fault.ended &&
           *other.ended <= asked && !remark_on(other, culprit, record.nodes).empty();
  };
  const bool is_over = fault.ended && *fault.ended <= asked;
  return is_over && std::ranges::any_of(record.faults, is_later) ? "" : remark;
}

// Without times there is only what it was.
std::string words_of(const FaultRecord& fault, bool has_times) {
  const std::string what =
      has_times ? fault_clause(fault) : fmt::format("{}: {}", fault.kind, fault.detail);
  const std::string evidence = evidence_words(fault);
  return fmt::format("#{} {}{}", fault.id, what, evidence.empty() ? "" : " (" + evidence + ")");
}

}  // namespace

FaultsInForce faults_in_force(const RunRecord& record, std::span<const Operation> operations,
                              const Operation* culprit) {
  if (operations.empty()) return {};
  Time from = operations.front().invoke_time;
  Time to = ended_at(operations.front());
  for (const Operation& operation : operations) {
    from = std::min(from, operation.invoke_time);
    to = std::max(to, ended_at(operation));
  }
  FaultsInForce faults;
  for (const FaultRecord& fault : record.faults) {
    if (!fault.took_effect || !in_force(fault, from, to)) continue;
    faults.push_back({words_of(fault, has_times(operations.front())),
                      culprit == nullptr ? "" : last_remark_on(fault, *culprit, record)});
  }
  return faults;
}

}  // namespace faultrig
