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

// What a reader can do after a run: see a failure again, or become surer of a valid result. The
// terminal and the page give the same commands.

struct WayOn {
  std::string command;
  std::string remark = {};  // what it shows or cannot promise; may be empty
  bool is_exact = true;     // it shows the same run, and not one like it
};

// A run that repeats comes back bit for bit. A live one repeats its choices and not its timing, so
// an anomaly gets as many attempts as its rate asks for. The record has a command.
WayOn way_to_repeat(const Report& report);
// Many runs like a valid one, and what they would prove. Nothing for other verdicts, and where
// something was planted or tried several times.
std::optional<WayOn> way_to_be_surer(const Report& report);

// What a valid run does not show, and what else was odd. Cost: linear.
std::vector<std::string> remarks_on_valid(const Report& report);

// What an anomaly often comes from, in one sentence that says no more than "often". For runs of
// which nothing better is known: a simulated one is compared with planted bugs
// (runner/hints/signature).

// Empty where nothing can be said.
std::string pitfall_of(Shape shape);
std::string pitfall_of(const BrokenProperties& evidence, std::string_view checker);
std::string pitfall_of(const BrokenInvariant& broken);
std::string pitfall_of_causality();
std::string pitfall_of_totals();
// One of these, or what takes its place if the run lacks the replicas or faults that it speaks of.
// Faults that began after `until` cannot be the cause.
// `from` is when the last of its acknowledged writes was sent.
std::string pitfall_in_run(const std::string& pitfall, const RunRecord& record, Time from,
                           Time until);

}  // namespace faultrig
