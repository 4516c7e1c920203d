// Reads and writes the plain values of a plan by their table (harness/plan/plan_values.hpp): from a
// file's options, from the texts of flags, and back.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/options.hpp"
#include "harness/plan/plan.hpp"
#include "harness/plan/plan_values.hpp"
#include "harness/plan/secret.hpp"

namespace faultrig {

// The fields of the table that `options` is; what it lacks stays. Throws UsageError with the place.
void read_fields(const Options& options, RunPlan& plan);
void write_fields(const RunPlan& plan, Options& options);

// From the text of a flag; a switch (bool) takes none. Throws UsageError naming the flag.
void set_field(const PlanField& field, const std::string& text, RunPlan& plan);
// "TIME", "N", "NAME"; empty for a switch.
std::string_view type_of(const PlanField& field);
// "30s", as a flag would say it; empty where there is none.
std::string text_of(const PlanField& field, const RunPlan& plan);

// "1500ms", "1.5s", "2m", "1h"; throws UsageError naming the flag otherwise.
std::chrono::milliseconds parse_duration(std::string_view text, std::string_view flag);

// The argument of `--set`: TABLE.KEY=VALUE. Suites keep their cells' options in the same form.

// JSON where it is JSON, else plain text: 5, true, ["a"], word.
Value setting_value(std::string_view text);

// Returns the setting unchanged if it has no secret.
std::string replace_secrets_in_setting(const std::string& setting, const SecretReplacer& replace);

}  // namespace faultrig
