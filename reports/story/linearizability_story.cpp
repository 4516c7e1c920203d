// Explains a violation of linearizability: the anomaly, and where every order gets stuck.
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "reports/story/advice.hpp"
#include "reports/story/anomaly.hpp"
#include "reports/story/chapters.hpp"
#include "reports/story/operation_text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_refusals = 5;

std::string why_impossible(const NotLinearizable& evidence) {
  if (evidence.core.size() == 1) {
    return "No state that the other operations could have produced explains this response.";
  }
  return fmt::format("No order of these {} operations explains these responses.{}",
                     evidence.core.size(),
                     evidence.core_is_minimal ? "" : " A smaller counterexample may exist.");
}

// What a sentence is about, and the proof can do without.
std::vector<Operation> told_beside(const std::vector<Operation>& core,
                                   const std::vector<Sentence>& sentences,
                                   std::span<const Operation> all) {
  std::vector<Operation> beside;
  for (const Sentence& sentence : sentences) {
    for (const std::int64_t event : sentence.operations) {
      if (std::ranges::count(core, event, &Operation::invoked_at) > 0) continue;
      const auto found = std::ranges::find(all, event, &Operation::invoked_at);
      if (found != all.end()) beside.push_back(*found);
    }
  }
  return beside;
}

// Starts with the last operation of the core that completed before the impossible one, or with a
// later read that still returned its value: a minimal core leaves such reads out.
std::optional<SuspectPeriod> period_before(const Operation* culprit,
                                           std::span<const Operation> core,
                                           std::span<const Operation> all) {
  if (culprit == nullptr) return std::nullopt;
  const Operation* good = nullptr;
  for (const Operation& operation : core) {
    if (operation.completed_at >= culprit->invoked_at) continue;
    if (good == nullptr || operation.invoked_at > good->invoked_at) good = &operation;
  }
  SuspectPeriod period{(good == nullptr ? culprit : good)->invoke_time, ended_at(*culprit)};
  if (good == nullptr || culprit->f != "read") return period;
  const Value& value = good->f == "read" ? good->output : good->input;
  for (const Operation& read : all) {
    if (read.f != "read" || read.outcome != Outcome::ok || read.key != culprit->key ||
        read.completed_at >= culprit->invoked_at || read.invoke_time <= period.from) {
      continue;
    }
    const bool has_element =
        read.output.is_list() && std::ranges::count(read.output.as_list(), value) > 0;
    if (has_element || read.output == value) period.from = read.invoke_time;
  }
  return period;
}

DetailSection where_it_stuck(const NotLinearizable& evidence) {
  DetailSection stuck{"Where the search gets stuck"};
  stuck.sentence = fmt::format(
      "The longest legal order found has {} of {}{}. None of these can come next:",
      evidence.prefix.size(), counted(static_cast<std::uint64_t>(evidence.operations), "operation"),
      evidence.state_after_prefix.empty() ? ""
                                          : "; " + shown(evidence.state_after_prefix) + " then");
  for (const NotLinearizable::Refused& refused : evidence.refused) {
    const Operation& operation = refused.operation;
    stuck.items.push_back(
        {fmt::format("{} (process {}{}, {}): {}", operation_words(operation),
                     process_name(operation), operation.node.empty() ? "" : " on " + operation.node,
                     invocation_place(operation), shown(refused.reason)),
         {operation.invoked_at}});
  }
  keep_first(max_refusals, stuck.items);
  return stuck;
}

// Whether an update that failed could have stored what this operation saw.
bool has_failed_source(const Operation& seen, const Report& report) {
  const bool is_cas = seen.f == "cas" && seen.input.is_list() && !seen.input.as_list().empty();
  const Value& value = is_cas ? seen.input.as_list().front() : seen.output;
  return std::ranges::any_of(report.operations, [&](const Operation& update) {
    if (update.outcome != Outcome::fail || update.key != seen.key || only_reads(update))
      return false;
    if (update.f == "write") return update.input == value;
    const bool is_swap =
        update.f == "cas" && update.input.is_list() && !update.input.as_list().empty();
    return !is_swap || update.input.as_list().back() == value;
  });
}

}  // namespace

void explain_evidence(const NotLinearizable& evidence, const Verdict& /*verdict*/,
                      const Report& report, Chapter& chapter) {
  const Anomaly anomaly = recognise(evidence, report.operations);
  const bool has_proof = !anomaly.proof.empty();
  NotLinearizable shown_core;
  shown_core.model = evidence.model;
  shown_core.initial = evidence.initial;
  shown_core.core = has_proof ? anomaly.proof : evidence.core;
  shown_core.core_is_minimal = has_proof || evidence.core_is_minimal;
  const std::vector<Operation>& core = shown_core.core;
  const Operation* culprit = anomaly.culprit ? &*anomaly.culprit : nullptr;
  chapter.headline = headline(anomaly, evidence);
  chapter.steps = anomaly.sentences;
  if (evidence.core_is_projected && anomaly.shape == Shape::unexplained)
    chapter.steps.emplace_back("These reads are shown without their other elements.");
  chapter.why_invalid = {{why_impossible(shown_core), indices_of(core)}};
  chapter.likely_cause = likely_cause_of(anomaly.shape);
  chapter.operations = core;
  chapter.context_operations = told_beside(core, chapter.steps, report.operations);
  if (culprit != nullptr) chapter.impossible = culprit->invoked_at;
  if (report.record != nullptr) {
    const bool is_unexplained = anomaly.shape == Shape::unexplained;
    std::vector<Operation> cited = core;
    if (anomaly.shape == Shape::stale_token && culprit != nullptr) {  // its core may go on for long
      std::erase_if(cited,
                    [&](const Operation& one) { return one.invoked_at > culprit->invoked_at; });
    }
    chapter.faults = active_faults(
        *report.record,
        is_unexplained ? operations_near_failure(evidence) : std::span<const Operation>(cited),
        period_before(culprit, core, report.operations), culprit);
  }
  ClientCauses causes = client_causes_of(anomaly.shape);
  causes.misreported_failure =
      causes.misreported_failure || (culprit != nullptr && has_failed_source(*culprit, report));
  chapter.false_alarms = possible_false_alarms(report, evidence.key, causes);
  chapter.details.push_back(timeline_section(
      drawn_core(shown_core), evidence.core_is_projected
                                  ? "Read results show only the relevant elements. Omitting an "
                                    "element from every operation cannot create a violation."
                                  : ""));
  if (!evidence.refused.empty()) chapter.details.push_back(where_it_stuck(evidence));
}

std::string drawn_core(const NotLinearizable& evidence) {
  std::vector<Operation> core = evidence.core;
  for (Operation& operation : core) operation.key.reset();  // there is only one
  std::string head = "check linearizable model=" + evidence.model;
  if (!evidence.initial.is_nil()) head += " initial=" + evidence.initial.to_string();
  return draw_test_case(head, std::move(core));
}

}  // namespace faultrig
