// Converts the plain values of a plan to and from options and flags, using the table in
// harness/plan/plan_values.hpp. Also handles the argument of `--set`, TABLE.KEY=VALUE, which is the
// form in which suites keep their cells' options too.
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

// Sets the plan's fields that belong to the table `options`. Absent keys keep their values. Throws
// UsageError with the location.
void read_fields(const Options& options, RunPlan& plan);
// Copies the plan's fields that belong to the table `options` into it.
void write_fields(const RunPlan& plan, Options& options);

// Sets a field from a flag's argument; a boolean flag has none. Throws UsageError naming the flag.
void set_field(const PlanField& field, const std::string& text, RunPlan& plan);
// Returns the name of the flag's argument for help texts: "TIME", "N", "NAME", or "" for a boolean.
std::string_view type_of(const PlanField& field);
// Formats the field's value as a flag's argument, such as "30s". Returns "" for a boolean.
std::string text_of(const PlanField& field, const RunPlan& plan);

// Parses "1500ms", "1.5s", "2m" or "1h". Throws UsageError, naming the flag, for other text.
std::chrono::milliseconds parse_duration(std::string_view text, std::string_view flag);

// Parses the VALUE of `--set` as JSON (5, true, ["a"]), or else takes it as a plain string.
Value setting_value(std::string_view text);

// Applies `replace` to the secrets in TABLE.KEY=VALUE. A setting without any is returned unchanged.
std::string replace_secrets_in_setting(const std::string& setting, const SecretReplacer& replace);

}  // namespace faultrig
