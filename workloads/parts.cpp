#include "workloads/parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "checkers/invariants/convergence.hpp"
#include "harness/generators/combinators.hpp"
#include "workloads/workload_keys.hpp"

namespace faultrig {

DeclaredOptions options_of_workload(std::string_view name, const Options& given) {
  return {given, declared::workload(name)};
}

std::uint64_t read_weight(const DeclaredOptions& options, const std::string& kind) {
  return static_cast<std::uint64_t>(options.integer(kind + "_weight"));
}

std::vector<KindWeight> read_weights(const DeclaredOptions& options,
                                     std::initializer_list<const char*> kinds) {
  std::vector<KindWeight> weights;
  std::uint64_t sum = 0;
  for (const char* kind : kinds) {
    weights.push_back({kind, read_weight(options, kind)});
    sum += weights.back().weight;
  }
  if (sum == 0) {
    const std::string first = weights.front().f + "_weight";
    throw options.error(first, "all weights are 0, so there is nothing to do",
                        fmt::format("give {} or another weight a value above 0", first));
  }
  return weights;
}

const std::string& draw_kind(const std::vector<KindWeight>& kinds, Random& random) {
  std::uint64_t sum = 0;
  for (const KindWeight& kind : kinds) sum += kind.weight;
  std::uint64_t draw = random.below(sum);
  for (const KindWeight& kind : kinds) {
    if (draw < kind.weight) return kind.f;
    draw -= kind.weight;
  }
  return kinds.back().f;
}

Promise read_promise(const Options& options, Promise fallback) {
  const char* const key = options.has("consistency") ? "consistency" : "promise";
  const std::string word = options.text(key, "");
  if (word.empty()) return fallback;
  if (word == "eventual") return Promise::eventual;
  if (word == "linearizable") return Promise::linearizable;
  throw options.error(key, fmt::format("unknown consistency model `{}`", word),
                      "write eventual or linearizable");
}

Duration read_quiet(const DeclaredOptions& options) { return options.milliseconds("quiet_ms"); }

bool read_final_reads(const Options& options) {
  return declared::any_workload().at("final_reads").boolean(options);
}

void judge_agreement(const WorkloadSettings& settings, Workload& workload) {
  const bool is_promised =
      settings.convergence.count() > 0 && settings.nodes > 1 && settings.clients > 1;
  if (is_promised && workload.final != nullptr) {
    workload.checkers.push_back(make_convergence_checker());
  }
}

void set_final_value_reads(const WorkloadSettings& settings, FinalPhase phase, Workload& workload) {
  if (settings.compares_final_values) {
    workload.final_wait += settings.convergence;
    workload.final = final_reads_repeated_on_disagreement(std::move(phase), settings.convergence);
  } else {
    workload.final = final_operations(std::move(phase));
  }
}

GeneratorPtr main_phase(const WorkloadSettings& settings, GeneratorPtr load) {
  if (!settings.script.empty()) return clients(scripted_operations(settings.script));
  if (settings.bursts) return clients(in_bursts(*settings.bursts, std::move(load)));
  if (settings.rate == 0) return clients(std::move(load));
  return stagger(Duration(std::chrono::seconds(1)) / settings.rate, clients(std::move(load)));
}

std::vector<std::string> required_kinds(const WorkloadSettings& settings,
                                        const std::vector<KindWeight>& kinds) {
  std::set<std::string> required;
  if (settings.script.empty()) {
    for (const KindWeight& kind : kinds) {
      if (kind.weight > 0) required.insert(kind.f);
    }
  }
  for (const ScriptedOperation& step : settings.script) required.insert(step.f);
  return {required.begin(), required.end()};
}

Completion wrong_shape(std::string_view expected, const Value& body) {
  return {
      Outcome::info, Value(),
      fmt::format("malformed reply: expected {}, got {}", expected, printable(body.to_string()))};
}

Completion wrong_read_value(std::string_view expected, std::string_view field, const Value& body) {
  if (const Value* const value = body.find(field)) return wrong_shape(expected, *value);
  return wrong_shape(fmt::format("read_ok with {} in `{}`", expected, field), body);
}

std::optional<Completion> completion_unless(std::string_view expected, const ClientCodec& codec,
                                            const Invocation& invocation, const Value& body) {
  const Value* const said = body.find("type");
  std::string_view type;
  if (said != nullptr && said->is_string()) type = said->as_string();
  if (type == "error") return completion_of_error(codec, invocation, body);
  if (type != expected) return wrong_shape(expected, body);
  return std::nullopt;
}

}  // namespace faultrig
