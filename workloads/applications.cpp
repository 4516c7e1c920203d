#include "workloads/applications.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/history/whole.hpp"
#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/applications.hpp"
#include "harness/generators/basics.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/parts.hpp"
#include "workloads/register.hpp"
#include "workloads/set.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;
using AcceptedRequests = std::set<Value>;

// Many applications keep keys and amounts as strings, such as "17", "17.00" or "order-17".
Value as_number_if_possible(const Value& value) {
  if (!value.is_string()) return value;
  constexpr const char* digits = "0123456789";
  std::string_view text = value.as_string();
  if (const auto number = whole<std::int64_t>(text)) return *number;
  text.remove_prefix(std::min(text.find_first_of(digits), text.size()));
  const std::size_t length = std::min(text.find_first_not_of(digits), text.size());
  std::string_view rest = text.substr(length);
  if (rest.starts_with('.'))
    rest.remove_prefix(std::min(rest.find_first_not_of('0', 1), rest.size()));
  const auto number = whole<std::int64_t>(text.substr(0, length));
  return number && rest.find_first_of(digits) == rest.npos ? Value(*number) : value;
}

class EffectCodec final : public SetCodec {
 public:
  explicit EffectCodec(std::shared_ptr<AcceptedRequests> accepted)
      : accepted_(std::move(accepted)) {}
  Completion reply(const Invocation& invocation, const Value& body) const override {
    Completion completion = SetCodec::reply(invocation, body);
    if (completion.outcome != Outcome::ok) return completion;
    if (invocation.f == "add") {
      accepted_->insert(invocation.value);
      return completion;
    }
    Value::List elements = completion.value.as_list();
    for (Value& element : elements) element = as_number_if_possible(element);
    completion.value = std::move(elements);
    return completion;
  }

 private:
  std::shared_ptr<AcceptedRequests> accepted_;
};

// Any client may send the retry, so it can reach another replica, as behind a load balancer.
struct RetryingLoad {
  std::vector<KindWeight> kinds;
  std::int64_t max_retries = 0;
  std::int64_t next_element = 1;
  std::map<Value, std::int64_t> retries = {};  // so far, of requests that are still being tried
  std::vector<Value> due = {};

  Offer next(const GeneratorContext& context) {
    if (context.free.empty()) return Pending{};
    if (!due.empty()) {
      const Value element = due.front();
      due.erase(due.begin());
      return offer_now({"add", element}, context);
    }
    if (draw_kind(kinds, *context.random) == "read") return offer_now({"read"}, context);
    return offer_now({"add", next_element++}, context);
  }
  void see(const GeneratorEvent& happened) {
    const Event& event = happened.event;
    if (event.f != "add") return;
    if (event.type == EventType::invoke) {
      sent[happened.worker] = event.value;
      return;
    }
    const Value element = sent[happened.worker];
    if (event.type != EventType::ok && retries[element]++ < max_retries) {
      due.push_back(element);
    } else {
      retries.erase(element);
    }
  }

  std::map<WorkerId, Value> sent = {};  // the last element of each client
};

// One read at a time. A late duplicate gets a second to show, even if nothing is missing.
struct ReadsUntilComplete {
  std::shared_ptr<const AcceptedRequests> accepted;
  Duration within;
  std::optional<Time> first = {};  // when the first successful read began
  Time began{}, not_before{};
  bool is_reading = false, is_done = false;

  Offer next(const GeneratorContext& context) {
    const Workers free = context.free.clients();
    if (is_done) return Exhausted{};
    if (is_reading || free.empty()) return Pending{};
    return OfferedOperation{context.random->pick(free), std::max(context.now, not_before), "read",
                            std::nullopt, "final"};
  }
  void see(const GeneratorEvent& happened) {
    const Event& event = happened.event;
    is_reading = event.type == EventType::invoke;
    if (is_reading) began = event.time;
    not_before = event.time + milliseconds(500);
    if (event.type != EventType::ok) return;
    if (!first) first = began;
    const AcceptedRequests shown(event.value.as_list().begin(), event.value.as_list().end());
    const bool is_complete = std::ranges::includes(shown, *accepted);
    is_done = began - *first >= (is_complete ? Duration(milliseconds(1'000)) : within);
  }
};

WorkloadMaker read_effect_workload(const RunPlan& plan, bool at_least_once) {
  const Options& options = plan.workload_options;
  expect_workload_options(options,
                          {"retries", "within_ms", "add_weight", "read_weight", "final_reads"});
  const RetryingLoad load{read_weights(options, {{"add", 99}, {"read", 1}}),
                          options.integer("retries", at_least_once ? 0 : 3, 0, 100)};
  const EffectRules rules{at_least_once,
                          options.milliseconds("within_ms", milliseconds(10'000), milliseconds(0),
                                               milliseconds(600'000))};
  return [load, rules, has_final_reads = read_final_reads(options),
          settings = read_workload_settings(plan, {"add", "read"})] {
    const auto accepted = std::make_shared<AcceptedRequests>();
    Workload workload;
    workload.is_hard_to_order = true;
    workload.codec = std::make_unique<EffectCodec>(accepted);
    workload.main = main_phase(settings, from_load(load));
    workload.probe = probe_with({"read"});
    if (has_final_reads) workload.final = from_load(ReadsUntilComplete{accepted, rules.within});
    workload.checkers.push_back(make_exactly_once_checker(rules));
    workload.checkers.push_back(
        std::make_unique<ActivityChecker>(required_kinds(settings, load.kinds)));
    return workload;
  };
}

class CacheCodec final : public RegisterCodec {
 public:
  Completion reply(const Invocation& invocation, const Value& body) const override {
    Completion completion = RegisterCodec::reply(invocation, body);
    completion.value = as_number_if_possible(completion.value);
    return completion;
  }
};

GeneratorPtr cache_load(std::int64_t keys, Duration max_staleness) {
  struct Writes {
    std::int64_t count = 0;
    Time due{};
  };
  const Duration gap = std::max<Duration>(max_staleness * 2, milliseconds(500)) / keys;
  return from_state(Writes(), [keys, gap](Writes& writes, const GeneratorContext& context) {
    // Some requests are reads even if the rate is too low for all writes.
    if (context.now < writes.due || context.random->chance({1, 4})) {
      return std::optional(OperationSpec{"read", {}, context.random->between(1, keys)});
    }
    writes.due = context.now + gap;
    const std::int64_t number = writes.count++;
    return std::optional(OperationSpec{"write", number + 1, number % keys + 1});
  });
}

}  // namespace

WorkloadMaker read_exactly_once_workload(const RunPlan& plan) {
  return read_effect_workload(plan, false);
}

WorkloadMaker read_delivery_workload(const RunPlan& plan) {
  return read_effect_workload(plan, true);
}

WorkloadMaker read_cache_workload(const RunPlan& plan) {
  const Options& options = plan.workload_options;
  expect_workload_options(options, {"keys", "max_stale_ms", "final_reads"});
  return [keys = options.integer("keys", 20, 1, 10'000),
          limit = options.milliseconds("max_stale_ms", milliseconds(1'000), milliseconds(0),
                                       milliseconds(600'000)),
          has_final_reads = read_final_reads(options),
          settings = read_workload_settings(plan, {"read", "write"})] {
    Workload workload;
    workload.is_hard_to_order = true;
    workload.codec = std::make_unique<CacheCodec>();
    workload.main = main_phase(settings, cache_load(keys, limit));
    workload.probe = probe_with({"read", Value(), Value(1)});
    FinalPhase last;
    last.steps = [keys](std::size_t place, std::size_t workers) {
      std::vector<OperationSpec> reads;
      for (auto key = static_cast<std::int64_t>(place) + 1; key <= keys;
           key += static_cast<std::int64_t>(workers)) {
        reads.push_back({"read", Value(), Value(key)});
      }
      return reads;
    };
    last.quiet = std::min<Duration>(limit, settings.settle / 2);
    last.patience = settings.settle;
    if (has_final_reads) workload.final = final_operations(std::move(last));
    workload.checkers.push_back(make_freshness_checker(limit));
    workload.checkers.push_back(
        std::make_unique<ActivityChecker>(required_kinds(settings, {{"read"}, {"write"}})));
    return workload;
  };
}

}  // namespace faultrig
