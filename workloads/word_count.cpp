#include "workloads/word_count.hpp"

#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/expected_answers.hpp"
#include "harness/generators/basics.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

// Words repeat, or nothing would have to be added up.
std::string draw_text(std::int64_t words, std::int64_t vocabulary, Random& random) {
  std::string text;
  for (std::int64_t i = 0; i < words; ++i) {
    text += (i == 0 ? "w" : " w") + std::to_string(random.between(1, vocabulary));
  }
  return text;
}

}  // namespace

Value WordCountCodec::request(const Invocation& invocation) const {
  return Value::map({{"type", "count"}, {"text", invocation.value}});
}

Completion WordCountCodec::reply(const Invocation& invocation, const Value& body) const {
  const auto refused = completion_unless("count_ok", *this, invocation, body);
  if (refused) return *refused;
  const Value* counts = body.find("counts");
  if (counts == nullptr || !counts->is_map()) return wrong_shape("count_ok with a map", body);
  return {Outcome::ok, *counts, std::nullopt};
}

WorkloadMaker read_word_count_workload(const RunPlan& plan) {
  const DeclaredOptions options = options_of_workload("word_count", plan.workload_options);
  return [words = options.integer("words"), vocabulary = options.integer("vocabulary"),
          has_final_reads = read_final_reads(options),
          settings = read_workload_settings(plan, {"count"})] {
    Workload workload;
    workload.is_hard_to_order = true;
    workload.codec = std::make_unique<WordCountCodec>();
    const auto load = [words, vocabulary](const GeneratorContext& context) {
      return std::optional(
          OperationSpec{"count", Value(draw_text(words, vocabulary, *context.random))});
    };
    workload.main = main_phase(settings, from_function(load));
    workload.probe = probe_with({"count", Value("w1 w2 w1")});
    FinalPhase last;
    last.steps = [](std::size_t, std::size_t) {
      return std::vector<OperationSpec>{{"count", Value("w1 w2 w1")}};
    };
    last.patience = settings.settle;
    if (has_final_reads) workload.final = final_operations(std::move(last));
    workload.checkers.push_back(make_word_count_checker());
    workload.checkers.push_back(
        std::make_unique<ActivityChecker>(std::vector<std::string>{"count"}));
    return workload;
  };
}

}  // namespace faultrig
