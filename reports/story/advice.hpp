// Advice after a run: what commonly causes an anomaly, and what to do next.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/evidence.hpp"
#include "harness/run/run_record.hpp"
#include "reports/report.hpp"
#include "reports/story/anomaly.hpp"

namespace faultrig {

// A command to suggest after a run, to reproduce a failure or to gain confidence in a valid result.
// The terminal and the HTML page suggest the same ones.
struct WayOn {
  std::string command;
  std::string remark = {};  // what it shows, or its limits; may be empty
  bool is_exact = true;     // it reproduces exactly this run, and not just a similar one
};

// Returns the command that reproduces the run. A deterministic run repeats exactly. A live one
// repeats its choices but not its timing, so for an anomaly the command makes three times the
// plan's expected attempts, within fixed bounds. Requires a record with `repeat_with`.
WayOn way_to_repeat(const Report& report);
// Returns a command for many runs like this valid one, with the confidence that they would give.
// Returns nullopt for other verdicts, planted bugs and plans that expect several attempts.
std::optional<WayOn> way_to_be_surer(const Report& report);

// Returns the caveats of a valid run: what it did not test, and anything unusual. Cost: linear.
std::vector<std::string> remarks_on_valid(const Report& report);

// Returns a hint on what commonly causes this kind of linearizability anomaly, or an empty string.
// These hints are fallbacks; a simulated run is instead compared with planted bugs
// (runner/hints/signature).
std::string likely_cause_of(Shape shape);
// Returns a hint on what commonly causes the first finding, or an empty string if none is known.
std::string likely_cause_of(const BrokenProperties& evidence, std::string_view checker);
// Returns a hint on what commonly breaks this invariant, or an empty string if none is known.
std::string likely_cause_of(const BrokenInvariant& broken);
// Returns a fixed hint on what commonly causes violations of causal consistency.
std::string likely_cause_of_causal_anomaly();
// Returns a fixed hint on what commonly causes a wrong total in the bank workload.
std::string likely_cause_of_wrong_total();
// Adapts a common cause to this run, replacing it if the run lacks the replicas or faults that it
// mentions. `from` is when the last acknowledged write of the anomaly was sent. Faults that began
// after `until` cannot be the cause.
std::string likely_cause_in_run(const std::string& pitfall, const RunRecord& record, Time from,
                                Time until);

}  // namespace faultrig
