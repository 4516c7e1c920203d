#include "workloads/operation_script.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <iterator>
#include <memory>

#include "workloads/workload_keys.hpp"

namespace faultrig {
namespace {

class Script final : public Generator {
 public:
  // Ascending by time.
  explicit Script(const std::vector<ScriptedOperation>& operations)
      : left_(operations.begin(), operations.end()) {}

  Offer offer(const GeneratorContext& context) override {
    if (left_.empty()) return Exhausted{};
    begins_ = base_.value_or(context.now);
    offered_ = std::ranges::find_if(left_,
                                    [&](const ScriptedOperation& operation) {
                                      return context.free.contains(operation.worker);
                                    }) -
               left_.begin();
    if (offered_ == std::ssize(left_)) {
      base_ = begins_;
      return Pending{};
    }
    const ScriptedOperation& next = left_[static_cast<std::size_t>(offered_)];
    return OfferedOperation{next.worker, std::max(context.now, begins_ + next.at), next.f, next.key,
                            next.value};
  }
  void take() override {
    base_ = begins_;
    left_.erase(left_.begin() + offered_);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<Script>(*this); }

 private:
  std::deque<ScriptedOperation> left_;  // most are taken from near the front
  std::optional<Time> base_;            // when the phase began; empty before its first operation
  // The operation on offer:
  std::ptrdiff_t offered_ = 0;
  Time begins_{};
};

}  // namespace

std::vector<ScriptedOperation> read_operation_script(const std::vector<Options>& steps,
                                                     const std::vector<std::string>& kinds,
                                                     int clients) {
  std::vector<ScriptedOperation> script;
  for (const Options& step : steps) {
    const Key& keys = declared::operation_script();
    step.expect_only(keys.names());
    ScriptedOperation operation;
    operation.at = Time(keys.at("at_ns").integer(step));
    operation.worker = static_cast<WorkerId>(step.integer("worker", 0, 0, clients - 1));
    operation.f = step.text("f", "");
    if (std::find(kinds.begin(), kinds.end(), operation.f) == kinds.end()) {
      throw step.error("f", fmt::format("`{}` is not an operation of this workload", operation.f),
                       did_you_mean(operation.f, kinds));
    }
    if (step.has("key")) operation.key = step.entries().at("key").value;
    if (step.has("value")) operation.value = step.entries().at("value").value;
    script.push_back(std::move(operation));
  }
  return script;
}

Options to_step(const ScriptedOperation& operation) {
  Options step("", "workload.script");
  step.set("at_ns", operation.at.count());
  step.set("worker", operation.worker);
  step.set("f", operation.f);
  if (operation.key) step.set("key", *operation.key);
  if (!operation.value.is_nil()) step.set("value", operation.value);
  return step;
}

GeneratorPtr scripted_operations(std::vector<ScriptedOperation> script) {
  std::stable_sort(
      script.begin(), script.end(),
      [](const ScriptedOperation& a, const ScriptedOperation& b) { return a.at < b.at; });
  return std::make_unique<Script>(script);
}

}  // namespace faultrig
