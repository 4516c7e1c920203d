// The result of checking a history: its validity, the reasons, and the evidence.
//
// Unknown is a verdict of its own, for cases such as an exhausted budget, a failed checker, an
// empty run or a fault that never took effect. It never counts as valid, and always has a reason.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/evidence.hpp"
#include "checkers/why_unknown.hpp"

namespace faultrig {

enum class Validity { valid, unknown, invalid };

std::string_view to_string(Validity validity);
// Returns the worse of the two, in the order valid < unknown < invalid.
constexpr Validity worst(Validity a, Validity b) { return a < b ? b : a; }

struct Verdict {
  std::string checker;  // "linearizable", "activity" ...
  Validity validity = Validity::unknown;
  std::string procedure;             // the algorithm that decided: "search, 12 keys"
  std::vector<std::string> reasons;  // one sentence each; never empty unless valid
  Evidence evidence;                 // the facts that prove the verdict
  // Figures worth showing, in order: {"operations", "4711"}, {"keys", "12"} ...
  std::vector<std::pair<std::string, std::string>> statistics;
  // The exact values of those statistics that are durations, under the same names.
  std::map<std::string, std::chrono::nanoseconds> times = {};
  WhyUnknown why = {};  // the cause of an unknown verdict; read it through `why_unknown`
};

// Makes the verdict unknown, unless it is invalid, and appends the reason. Stores `why` only if
// this is the first reason.
void add_doubt(Verdict& verdict, WhyUnknown why, std::string reason);
// Returns the cause of an unknown verdict. If none was set, it is `undecided`, with the checker's
// name as the subject.
WhyUnknown why_unknown(const Verdict& verdict);

}  // namespace faultrig
