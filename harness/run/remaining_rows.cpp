#include "harness/run/remaining_rows.hpp"

#include <charconv>
#include <string_view>

#include "checkers/strings.hpp"

namespace faultrig {

bool is_within_idle_time(const RunPlan& plan) {
  constexpr std::string_view workloads[] = {"set", "counter", "bank", "queue"};
  return strings::is_among(plan.workload, workloads);
}

bool states_within(const RunPlan& plan) {
  const Options& options = plan.workload_options;
  return options.has("within_ms") &&
         (!is_within_idle_time(plan) ||
          options.milliseconds("within_ms", {}, {}, std::chrono::hours(24)) != default_idle_time);
}

std::size_t remaining_rows(const BrokenInvariant& broken) {
  // Stored runs have the count only in this sentence.
  constexpr std::string_view prefix = "` still returned ";
  const std::string_view text = broken.what;
  std::size_t rows = 0;
  if (const std::size_t at = text.find(prefix); at != text.npos)
    std::from_chars(text.data() + at + prefix.size(), text.data() + text.size(), rows);
  return rows;
}

bool is_failed_query(std::string_view reason) {
  return strings::contains_any(reason, {final_query_failure, query_failure_on_data});
}

}  // namespace faultrig
