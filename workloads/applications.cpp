#include "workloads/applications.hpp"

#include <algorithm>

#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/applications.hpp"
#include "harness/backend_traits.hpp"
#include "harness/generators/basics.hpp"
#include "harness/generators/combinators.hpp"
#include "harness/run/setup_check.hpp"
#include "workloads/application_replies.hpp"
#include "workloads/effect_load.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/parts.hpp"
#include "workloads/register.hpp"
#include "workloads/set.hpp"
#include "workloads/workload_keys.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

class EffectCodec final : public SetCodec {
 public:
  EffectCodec(std::shared_ptr<RequestLedger> ledger, bool allows_duplicates)
      : ledger_(std::move(ledger)), allows_duplicates_(allows_duplicates) {}
  Value request(const Invocation& invocation) const override {
    ledger_->note_request(invocation);
    return SetCodec::request(invocation);
  }
  Completion reply(const Invocation& invocation, const Value& body) const override {
    Completion completion = SetCodec::reply(invocation, body);
    if (completion.outcome != Outcome::ok) return completion;
    if (invocation.f == "add") {
      ledger_->note_accepted(invocation.value);
      return completion;
    }
    Value::List elements = completion.value.as_list();
    for (Value& element : elements) element = as_number_if_possible(element);
    if (const auto skipped = ledger_->skipped();
        skipped && shows_row_ids(completion.value, *skipped)) {
      return row_ids_mistake(*skipped);
    }
    const auto was_sent = [this](const Value& element) { return ledger_->was_sent(element); };
    if (auto mistake = codes_mistake(completion.value, was_sent)) return *mistake;
    if (!allows_duplicates_) {
      if (auto mistake = second_form_mistake(completion.value, was_sent)) return *mistake;
    }
    const auto is_structure = [](const Value& one) { return one.is_map() || one.is_list(); };
    if (ledger_->arrived() == 0 && !elements.empty() &&
        std::ranges::all_of(elements, is_structure)) {
      const auto mistake =
          whole_rows_mistake(completion.value, ledger_->existing(), ledger_->sent());
      if (mistake) return *mistake;
    }
    ledger_->note_read(invocation.process, elements);
    completion.value = std::move(elements);
    return completion;
  }

 private:
  std::shared_ptr<RequestLedger> ledger_;
  bool allows_duplicates_;
};

WorkloadMaker read_effect_workload(const RunPlan& plan, bool at_least_once) {
  const DeclaredOptions options =
      options_of_workload(at_least_once ? "delivery" : "exactly_once", plan.workload_options);
  EffectLoad load{.kinds = read_weights(options, {"add", "read"}),
                  .max_retries = options.integer("retries"),
                  .rules = {.at_least_once = at_least_once},
                  .first_read_timeout = max_setup_wait(plan),
                  .settle = plan.settle,
                  .is_scripted = !plan.workload_script.empty()};
  // Scripts and the seeds of deterministic runs keep their operations.
  load.reads_every_replica = !load.is_scripted && !traits_of(plan.backend).is_deterministic;
  // resolve_plan sets `copies`. A stored run without it sent none, and is checked as it was.
  load.rules.needs_copies =
      options.boolean("copies") && !at_least_once && load.max_retries > 0 && !load.is_scripted;
  load.rules.whole_reads = options.boolean("whole_reads");
  load.rules.merged_reads = options.boolean("merged_reads") && !at_least_once;
  if (options.has("within_ms")) {
    load.rules.within = options.milliseconds("within_ms");
  }
  return [load, has_final_reads = read_final_reads(options),
          settings = read_workload_settings(plan, {"add", "read"})] {
    const auto ledger = std::make_shared<RequestLedger>();
    Workload workload;
    workload.is_hard_to_order = true;
    workload.codec = std::make_unique<EffectCodec>(ledger, load.rules.at_least_once);
    workload.main = main_phase(settings, effect_requests(load, ledger));
    workload.probe = probe_with({"read"});
    if (has_final_reads) workload.final = effect_final_phase(load, ledger);
    workload.final_wait = max_final_wait(load);
    workload.checkers.push_back(make_exactly_once_checker(load.rules));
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

// Each key is written once in twice the allowed staleness, so that the next write does not hide a
// lost invalidation. If that is long, all keys get a value at once, which the run then replaces.
GeneratorPtr cache_load(std::int64_t keys, Duration max_staleness, Duration duration) {
  struct Writes {
    std::int64_t count = 0;
    Time due{};
  };
  const Duration regular = std::max<Duration>(max_staleness * 2, milliseconds(500)) / keys;
  const auto gap_after = [=](std::int64_t writes) {
    if (max_staleness <= max_short_staleness || writes >= 2 * keys) return regular;
    return writes < keys ? Duration()
                         : std::min(regular, (duration + cache_load_after_healing) / keys);
  };
  return from_state(Writes(), [keys, gap_after](Writes& writes, const GeneratorContext& context) {
    // Some requests are reads even if the rate is too low for all writes.
    if (context.now < writes.due || context.random->chance({1, 4})) {
      return std::optional(OperationSpec{"read", {}, context.random->between(1, keys)});
    }
    const std::int64_t number = writes.count++;
    writes.due = context.now + gap_after(writes.count);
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

Duration max_staleness_of(const RunPlan& plan) {
  return declared::workload("cache").at("max_stale_ms").milliseconds(plan.workload_options);
}

WorkloadMaker read_cache_workload(const RunPlan& plan) {
  const DeclaredOptions options = options_of_workload("cache", plan.workload_options);
  return [keys = options.integer("keys"), limit = max_staleness_of(plan), duration = plan.duration,
          misses = options.boolean("misses") ? CacheMisses::allowed : CacheMisses::stale,
          has_final_reads = read_final_reads(options),
          settings = read_workload_settings(plan, {"read", "write"})] {
    Workload workload;
    workload.is_hard_to_order = true;
    workload.codec = std::make_unique<CacheCodec>();
    workload.main = main_phase(settings, cache_load(keys, limit, duration));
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
    last.patience = settings.settle;
    if (has_final_reads && limit > max_short_staleness) {
      GeneratorPtr (*const pause)(Duration) = &sleep;
      workload.final = phases({final_operations(last), pause(limit), final_operations(last)});
      workload.final_wait = limit;
    } else if (has_final_reads) {
      last.quiet = std::min<Duration>(limit, settings.settle / 2);
      workload.final = final_operations(std::move(last));
    }
    workload.checkers.push_back(make_freshness_checker(limit, misses));
    workload.checkers.push_back(
        std::make_unique<ActivityChecker>(required_kinds(settings, {{"read"}, {"write"}})));
    return workload;
  };
}

}  // namespace faultrig
