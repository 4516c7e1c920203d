// The internal interface for turning each kind of evidence into a chapter of the explanation.
// `tell` (story.hpp) calls these functions, and fills in the fields that all chapters share.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/evidence.hpp"
#include "reports/story/anomaly.hpp"
#include "reports/story/story.hpp"

namespace faultrig {

// Fills in `chapter` with the explanation of a linearizability violation and its counterexample.
void explain_evidence(const NotLinearizable& evidence, const Verdict& verdict, const Report& report,
                      Chapter& chapter);
// Fills in `chapter` with the operations that violate causal consistency, and why no order fits
// them.
void explain_evidence(const NotCausal& evidence, const Verdict& verdict, const Report& report,
                      Chapter& chapter);
// Fills in `chapter` with the explanation of the first isolation anomaly; others go into its
// details.
void explain_evidence(const NotIsolated& evidence, const Verdict& verdict, const Report& report,
                      Chapter& chapter);
// Fills in `chapter` with the first, worst and last invalid bank read, and a chart of the totals.
void explain_evidence(const BrokenBank& evidence, const Verdict& verdict, const Report& report,
                      Chapter& chapter);
// Fills in `chapter` with one example of each violated property, such as a lost element.
void explain_evidence(const BrokenProperties& evidence, const Verdict& verdict,
                      const Report& report, Chapter& chapter);

// Returns the event indices of the operations' invocations.
std::vector<std::int64_t> indices_of(std::span<const Operation> operations);
// Keeps the first `most` sentences, and replaces the rest with "... and N more".
void keep_first(std::size_t most, std::vector<Sentence>& sentences);
// Wraps a timeline drawing as a section of the report. If `drawing` is empty, the section says that
// the values were too long.
DetailSection timeline_section(std::string drawing, std::string sentence = {});

// Returns the summary of a valid run: "no anomalies found in 12 answered operations; updates
// succeeded in 9 of 10 s."
std::string valid_run_summary(const Report& report);
// Returns a one-sentence definition of a consistency model or check; empty if there is none.
std::string describe_guarantee(std::string_view promise);
// The mistakes of a client that could make a correct system show an anomaly.
struct ClientCauses {
  bool misreported_failure = true;  // an operation took effect although it was reported as failed
  bool retry = true;                // a request was sent again without a record
};
// Returns which client mistakes (a hidden retry, a misreported failure) could make a correct system
// show this kind of anomaly.
ClientCauses client_causes_of(Shape shape);
// Returns which client mistakes (a hidden retry, a misreported failure) could make a correct system
// get this verdict.
ClientCauses client_causes_of(const Verdict& verdict);

// Returns the ways in which an anomaly on `key` could be a false alarm, each with whether it
// applies to this run. Without a key, all operations count. Cost: linear.
std::vector<FalseAlarm> possible_false_alarms(const Report& report, const std::optional<Value>& key,
                                              ClientCauses causes);

// Describes what is wrong with a bank read, such as its total or "account 3 holds -2". verdict.json
// uses the same text.
std::string bad_read_words(const BrokenBank::BadRead& read);

// Explains a causal edge, with operations numbered from 1: "#3 returned what #2 wrote".
std::string reason_words(const NotCausal& evidence, const NotCausal::Link& link);
// Returns "session-order", "reads-from", "conflict-order" or "initial-value".
std::string_view to_string(NotCausal::Reason reason);

}  // namespace faultrig
