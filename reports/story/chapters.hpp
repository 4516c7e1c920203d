// How each kind of evidence becomes a chapter of a story, and what the kinds share. Only `tell`
// calls these; it fills in what all chapters have.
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

void tell_of(const NotLinearizable& evidence, const Verdict& verdict, const Report& report,
             Chapter& chapter);
void tell_of(const NotCausal& evidence, const Verdict& verdict, const Report& report,
             Chapter& chapter);
void tell_of(const NotIsolated& evidence, const Verdict& verdict, const Report& report,
             Chapter& chapter);
void tell_of(const BrokenBank& evidence, const Verdict& verdict, const Report& report,
             Chapter& chapter);
void tell_of(const BrokenProperties& evidence, const Verdict& verdict, const Report& report,
             Chapter& chapter);

std::vector<std::int64_t> indices_of(std::span<const Operation> operations);
// Keeps the first `most` and says how many more there are.
void keep_first(std::size_t most, std::vector<Sentence>& sentences);
// A drawing to paste into a test file, or why there is none.
Exhibit drawn(std::string drawing, std::string sentence = {});

// "nothing wrong was seen in 12 answered operations; updates succeeded in 9 of 10 s."
std::string clean_words(const Report& report);
// What a promise means, in one sentence; empty for one that has none here.
std::string describe_guarantee(std::string_view promise);
// The mistakes of a client that could make a correct system show an anomaly.
struct ClientCauses {
  bool misreported_failure = true;  // an operation took effect although it was reported as failed
  bool retry = true;                // a request was sent again without a record
};
ClientCauses causes_of(Shape shape);
ClientCauses causes_of(const Verdict& verdict);

// What else could look like an anomaly of this object, and what speaks against it. Linear.
std::vector<FalseAlarm> doubts_about(const Report& report, const std::optional<Value>& key,
                                     ClientCauses causes);

// Evidence in words that verdict.json has as well as the story. Operations are numbered from 1.

// "the accounts hold 95 in all, 5 too little", "account 3 holds -2".
std::string bad_read_words(const BrokenBank::BadRead& read);

// Why `link` holds: "#3 returned what #2 wrote".
std::string reason_words(const NotCausal& evidence, const NotCausal::Link& link);
// "session-order", "reads-from", "conflict-order", "initial-value".
std::string_view to_string(NotCausal::Reason reason);

}  // namespace faultrig
