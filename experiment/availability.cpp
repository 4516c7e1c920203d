#include "experiment/availability.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "checkers/built_in_checks.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "nemesis/partition.hpp"

namespace faultrig {
namespace {

// Whether a partition has cut a link between this node and a machine that is no node.
bool cuts_clients_off(const FaultRecord& fault, const NodeName& node, const RunRecord& record) {
  const Value* const links = fault.order.is_map() ? fault.order.find("links") : nullptr;
  if (links == nullptr) return false;
  const auto is_client = [&](const std::string& name) {
    return std::ranges::count(record.nodes, name, &NodeRecord::name) == 0;
  };
  return std::ranges::any_of(links->as_list(), [&](const Value& text) {
    const std::optional<Link> link = link_from(text.as_string());
    return link && ((link->to == node && is_client(link->from)) ||
                    (link->from == node && is_client(link->to)));
  });
}

bool keeps_clients_away(const FaultRecord& fault, const NodeName& node, const RunRecord& record) {
  if (fault_family_from(fault.family) == FaultFamily::partition) {
    return cuts_clients_off(fault, node, record);
  }
  return fault.targets.empty() || std::ranges::count(fault.targets, node) > 0;
}

// Whether a fault may have come between this request and its node.
bool is_excused(const Operation& operation, const RunRecord& record) {
  const Time ended = operation.complete_time.value_or(Time::max());
  // The test of progress cuts nodes off from everybody.
  const bool is_in_test = record.plan.progress.count() > 0 && ended > record.main_ended &&
                          operation.invoke_time < record.healed.value_or(Time::max());
  if (is_in_test) return true;
  // A connection needs some time to come back.
  const Duration grace = record.plan.timeout;
  return std::ranges::any_of(record.faults, [&](const FaultRecord& fault) {
    if (fault.started > ended) return false;
    if (fault.ended && *fault.ended + grace < operation.invoke_time) return false;
    return keeps_clients_away(fault, operation.node, record);
  });
}

}  // namespace

std::optional<double> availability_in(const std::string& text) {
  if (text == "total") return 1;
  double share = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), share);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return share >= 0 && share <= 1 ? std::optional(share) : std::nullopt;
}

Verdict judge_availability(const JudgedRun& run, double asked) {
  Verdict verdict{std::string(checks::availability), Validity::valid, "", {}, {}, {}};
  std::size_t answered = 0, excused = 0;
  BrokenProperties::Finding worst{"unavailable", "", {}, {}};
  for (const Operation& operation : run.history.operations()) {
    if (operation.outcome == Outcome::ok) {
      ++answered;
    } else if (is_excused(operation, run.record)) {
      ++excused;
    } else if (worst.operations.empty()) {
      worst.operations = {operation};
    }
  }
  const std::size_t counted = run.history.operations().size() - excused;
  const double share =
      counted == 0 ? 0 : static_cast<double>(answered) / static_cast<double>(counted);
  const std::string wish =
      asked == 1 ? "all were required to" : fmt::format("{:.4g} % were required to", asked * 100);
  // Rounding must not make a share look like the one that was asked for.
  const std::string figure =
      fmt::format("{} of {} requests succeeded, {}", answered, counted, wish);
  verdict.procedure = figure + ": passed";
  verdict.statistics = {};
  if (counted == 0) {
    verdict.validity = Validity::unknown;
    verdict.reasons = {"no request could reach its node"};
  } else if (share < asked) {
    verdict.validity = Validity::invalid;
    verdict.reasons = {figure + ": missed"};
    const Operation& first = worst.operations.front();
    worst.words = fmt::format("{} at {} did not succeed{}", describe(first), first.node,
                              first.error ? ": " + *first.error : "");
    BrokenProperties evidence;
    evidence.findings = {std::move(worst)};
    evidence.counts = {{"unavailable", counted - answered}};
    verdict.evidence = std::move(evidence);
  }
  return verdict;
}

}  // namespace faultrig
