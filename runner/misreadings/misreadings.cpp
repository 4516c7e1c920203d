#include "runner/misreadings/misreadings.hpp"

#include <algorithm>
#include <utility>

#include "checkers/guarded_check.hpp"
#include "checkers/strings.hpp"
#include "experiment/findings.hpp"
#include "runner/misreadings/responses.hpp"

namespace faultrig {
namespace {

// The rows of a join may well be the effects that the user wants to count, so this is only a hint.
void note_joined_read(JudgedRun& run, const Options& client) {
  const auto has_duplicates = [](const Finding& finding) {
    return strings::contains(finding.detail, "duplicate");
  };
  if (strings::contains(strings::lower_case(client.text("read", "")), " join ") &&
      std::ranges::any_of(findings_of(run), has_duplicates)) {
    run.record.hints.emplace_back(
        "`client.read` has a join, which repeats a row for each match; unless each match is an "
        "effect of the request, the duplicates come from that query");
  }
}

// The run stays invalid if it has an anomaly without these rows, and its report then cites that.
void set_aside_rows(const UnusualRows& unusual, const std::vector<const Checker*>& violated,
                    JudgedRun& run) {
  const History history = history_of(unusual.operations);
  bool is_invalid = false;
  for (const Checker* checker : violated) {
    Verdict verdict = guarded_check(*checker, history, budget_of(run.record.plan));
    if (verdict.validity != Validity::invalid) continue;
    is_invalid = true;
    *std::ranges::find(run.judgement.verdicts, checker->name(), &Verdict::checker) =
        std::move(verdict);
  }
  if (is_invalid) return run.record.warnings.push_back(unusual.advice);
  downgrade_anomalies(unusual.advice, run.judgement, UnknownCause::undecided);
}

}  // namespace

void doubt_misread_responses(JudgedRun& run, const Transcript& transcript, const Workload& workload,
                             const Options& client, const std::vector<std::string>& last_list) {
  std::vector<const Checker*> violated;
  for (const Verdict& verdict : run.judgement.verdicts) {
    if (verdict.validity != Validity::invalid) continue;
    const auto checker = std::ranges::find_if(
        workload.checkers, [&](const auto& one) { return one->name() == verdict.checker; });
    if (checker == workload.checkers.end()) return;  // it does not depend on the responses
    violated.push_back(checker->get());
  }
  const InvalidRun invalid(run, transcript, client, last_list, violated);
  for (const auto explain : {explain_by_formatted_values,
                             explain_by_deletion_marks,
                             explain_by_base64,
                             explain_by_other_field,
                             explain_by_other_column,
                             explain_by_key_column,
                             explain_by_first_column,
                             explain_by_reported_count,
                             explain_by_ignored_amount,
                             explain_by_subtraction,
                             explain_by_null_count,
                             explain_by_null_balances,
                             explain_by_null_list,
                             explain_by_fractions,
                             explain_by_quoted_amount,
                             explain_by_ignored_filter,
                             explain_by_ignored_key,
                             explain_by_shared_lock,
                             explain_by_value_as_key,
                             explain_by_ignored_field,
                             explain_by_batches,
                             explain_by_time_window,
                             explain_by_pending_work,
                             explain_by_provisional_rows,
                             explain_by_unordered_rows,
                             explain_by_oldest_version,
                             explain_by_silent_transfers,
                             explain_by_supposed_declines,
                             explain_by_queued_transfers,
                             explain_by_refusals,
                             explain_by_error_codes,
                             explain_by_unusual_empty_reads,
                             explain_by_constant_balances,
                             explain_by_current_state,
                             explain_by_fallback_page,
                             explain_by_missing_owner,
                             explain_by_swapped_accounts,
                             explain_by_default_account,
                             explain_by_row_order,
                             explain_by_other_payload,
                             explain_by_misdirected_releases,
                             explain_by_own_results,
                             explain_by_dequeued_ids,
                             explain_by_peeking,
                             explain_by_last_statement,
                             explain_by_element_as_score,
                             explain_by_default_amount,
                             explain_by_soft_deletes,
                             explain_by_cursor,
                             explain_by_pairs,
                             explain_by_extra_rows,
                             explain_by_constant_column,
                             explain_by_swapped_placeholders,
                             explain_by_unset_field,
                             explain_by_ignored_new_value,
                             explain_by_open_transaction,
                             explain_by_unseen_updates,
                             explain_by_shared_idempotency_key,
                             explain_by_missing_id}) {
    const std::string explanation = explain(invalid);
    if (explanation.empty()) continue;
    return downgrade_anomalies(explanation, run.judgement, UnknownCause::undecided);
  }
  if (const std::optional<UnusualRows> unusual = without_unusual_rows(invalid))
    set_aside_rows(*unusual, violated, run);
  note_joined_read(run, client);
}

}  // namespace faultrig
