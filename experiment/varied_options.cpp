#include "experiment/varied_options.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/plan/secret.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/random.hpp"

namespace faultrig {

void draw_options(const TargetManifest& manifest, RunPlan& plan) {
  for (const VariedOption& option : manifest.varied) {
    if (plan.target_options.has(option.name)) continue;
    Random rng = Random(plan.seed.value_or(0)).fork("options").fork(option.name);
    plan.target_options.set(option.name, option.choices.empty()
                                             ? Value(log_uniform(option.min, option.max, rng))
                                             : stored_choice(option, rng.pick(option.choices)));
  }
}

void note_varied_options(const TargetManifest& manifest, RunRecord& record) {
  const auto& values = record.plan.target_options.entries();
  for (const VariedOption& option : manifest.varied) {
    const auto value = values.find(option.name);
    if (value == values.end()) continue;
    record.varied_options.push_back(
        fmt::format("{} = {}", option.name, toml_value(value->second.value)));
  }
  std::optional<RunError>& error = record.environment_error;
  if (!error || error->unready.empty() || record.varied_options.empty()) return;
  error->message += fmt::format(
      "; this run has {}: if the system rejects such a value, narrow [vary] in the manifest",
      fmt::join(record.varied_options, ", "));
}

}  // namespace faultrig
