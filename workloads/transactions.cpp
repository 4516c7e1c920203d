#include "workloads/transactions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "checkers/invariants/activity.hpp"
#include "checkers/transactions/access_text.hpp"
#include "checkers/transactions/transaction_checker.hpp"
#include "harness/errors.hpp"
#include "harness/generators/basics.hpp"
#include "harness/generators/generator.hpp"
#include "harness/plan/plan.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/parts.hpp"

namespace faultrig {

// Options for transactions on a few keys at a time, modeled on Jepsen's generator for Elle. Most go
// to the first of these keys, and each key is retired after a number of writes, so that no list
// gets long. Values are unique within a key.
//
// Cost: an offer copies a few words for each live key.
struct TransactionLoadOptions {
  const char* write = "append";            // or "w"
  std::int64_t keys = 0;                   // live at a time
  std::int64_t shortest = 0, longest = 0;  // how many reads and writes a transaction has
  std::int64_t writes_per_key = 0;
  bool is_uniform = false;  // else each live key is drawn half as often as the one before
};

// Keys 0 ... begun - 1 were used. Flows from the main phase to the final reads, which are made
// before the run; written only for events that happened, so a repeated run sees the same.
struct TransactionKeys {
  std::int64_t begun = 0;
};

// Endless; by any client worker, as fast as asked.
GeneratorPtr transaction_load(const TransactionLoadOptions& options,
                              std::shared_ptr<TransactionKeys> used);

// After healing: every key is read once, several in a transaction, shared out among the clients,
// and the youngest by all of them.
GeneratorPtr transaction_final_reads(std::shared_ptr<const TransactionKeys> used, Duration timeout);

namespace {

TransactionLoadOptions read_load_options(const Options& given, const char* write) {
  const DeclaredOptions options = options_of_workload("txn", given);
  TransactionLoadOptions load;
  load.write = write;
  load.keys = options.integer("keys");
  load.longest = options.integer("max_length");
  load.shortest = options.integer(
      "min_length", options.key("min_length").default_value.as_integer(), 1, load.longest);
  load.writes_per_key = options.integer("writes_per_key");
  const std::string distribution = options.text("distribution");
  if (distribution != "exponential" && distribution != "uniform") {
    throw options.error("distribution", fmt::format("unknown distribution `{}`", distribution),
                        "write exponential or uniform");
  }
  load.is_uniform = distribution == "uniform";
  return load;
}

WorkloadMaker read_transaction_workload(const RunPlan& plan, const char* write) {
  return [load = read_load_options(plan.workload_options, write),
          has_final_reads = read_final_reads(plan.workload_options),
          level = isolation_level_of(plan), settings = read_workload_settings(plan, {"txn"})] {
    const auto used = std::make_shared<TransactionKeys>();
    Workload workload;
    workload.is_hard_to_order = true;
    workload.is_held_to_promise = true;
    workload.codec = std::make_unique<TransactionCodec>();
    workload.main = main_phase(settings, transaction_load(load, used));
    if (has_final_reads) workload.final = transaction_final_reads(used, settings.settle);
    if (level) workload.checkers.push_back(make_transaction_checker(*level));
    workload.checkers.push_back(
        std::make_unique<ActivityChecker>(required_kinds(settings, {{"txn", 1}})));
    return workload;
  };
}

constexpr std::int64_t keys_read_together = 8;

Value access_of(const char* word, std::int64_t key, Value value) {
  return Value::list({Value(word), Value(key), std::move(value)});
}

class TransactionLoad {
 public:
  TransactionLoad(const TransactionLoadOptions& options, std::shared_ptr<TransactionKeys> used)
      : options_(options), used_(std::move(used)) {
    for (std::int64_t i = 0; i < options.keys; ++i) live_.push_back({next_key_++, 0});
  }

  Offer next(const GeneratorContext& context) {
    const Workers workers = context.free.clients();
    if (workers.empty()) return Pending{};
    OfferedOperation operation;
    operation.worker = context.random->pick(workers);
    operation.time = context.now;
    operation.f = "txn";
    operation.value = transaction(*context.random);
    return operation;
  }

  void see(const GeneratorEvent& happened) {
    const Event& event = happened.event;
    if (event.type == EventType::invoke && event.f == "txn" && event.value.is_list()) {
      for (const Value& access : event.value.as_list()) {
        const Value& key = access.as_list()[1];
        if (key.is_integer()) used_->begun = std::max(used_->begun, key.as_integer() + 1);
      }
    }
  }

 private:
  struct KeyInUse {
    std::int64_t key;
    std::int64_t writes;
  };

  Value transaction(Random& random) {
    Value::List accesses;
    for (std::int64_t left = random.between(options_.shortest, options_.longest); left > 0;
         --left) {
      KeyInUse& live = live_[draw_place(random)];
      if (random.below(2) == 0) {
        accesses.push_back(access_of("r", live.key, Value()));
        continue;
      }
      accesses.push_back(access_of(options_.write, live.key, ++live.writes));
      if (live.writes >= options_.writes_per_key) live = {next_key_++, 0};
    }
    return Value(std::move(accesses));
  }

  std::size_t draw_place(Random& random) const {
    if (options_.is_uniform) return random.below(live_.size());
    std::size_t place = 0;
    while (place + 1 < live_.size() && random.below(2) == 0) ++place;
    return place;
  }

  TransactionLoadOptions options_;
  std::shared_ptr<TransactionKeys> used_;
  std::vector<KeyInUse> live_;
  std::int64_t next_key_ = 0;
};

OperationSpec read_from(std::int64_t first, std::int64_t end) {
  Value::List accesses;
  for (std::int64_t key = first; key < end; ++key) accesses.push_back(access_of("r", key, Value()));
  return {"txn", Value(std::move(accesses))};
}

Value select_by_value(std::int64_t value) {
  return Value::list({"rp", Value::list({"=", value}), Value()});
}

bool is_select_by_value(const Value& step) {
  return step.is_list() && step.as_list().size() == 3 && step.as_list()[0] == Value("rp");
}

class PredicateLoad {
 public:
  Offer next(const GeneratorContext& context) {
    const Workers workers = context.free.clients();
    if (workers.empty()) return Pending{};
    Random& rng = *context.random;
    Value::List steps;
    for (std::int64_t left = rng.between(1, 4); left > 0; --left) steps.push_back(draw_step(rng));
    return OfferedOperation{rng.pick(workers), context.now, "txn", std::nullopt, std::move(steps)};
  }

  void see(const GeneratorEvent& happened) {
    if (happened.event.type != EventType::ok || !happened.event.value.is_list()) return;
    for (const Value& step : happened.event.value.as_list()) {
      if (step.as_list().at(0) == Value("insert")) deletable_ = step.as_list().at(1);
    }
  }

 private:
  Value draw_step(Random& rng) {
    constexpr int rows_per_value = 6;
    Group& group = groups_.at(rng.below(groups_.size()));
    if (rng.chance({2, 3})) return select_by_value(group.value);
    // Deletes are rare, because a row that is missing may then be missing for two reasons.
    if (!deletable_.is_nil() && rng.chance({1, 5})) {
      return Value::list({"delete", std::exchange(deletable_, Value()), Value()});
    }
    Value insert = Value::list({"insert", next_key_++, group.value});
    if (++group.rows == rows_per_value) group = {next_value_++};
    return insert;
  }

  struct Group {
    std::int64_t value;
    int rows = 0;
  };
  std::array<Group, 3> groups_ = {{{0}, {1}, {2}}};
  std::int64_t next_value_ = 3, next_key_ = 0;
  Value deletable_;  // the key of the latest committed insert; nil once it has been chosen
};

class PredicateCodec final : public TransactionCodec {
 public:
  Completion reply(const Invocation& invocation, const Value& body) const override {
    if (const auto refused = completion_unless("txn_ok", *this, invocation, body)) return *refused;
    const auto answers = [](const Value& asked, const Value& told) {
      if (!is_select_by_value(asked)) return asked == told;
      return is_select_by_value(told) && told.as_list()[1] == asked.as_list()[1] &&
             told.as_list()[2].is_map();
    };
    const Value* steps = body.find("txn");
    if (steps == nullptr || !steps->is_list() || !invocation.value.is_list() ||
        !std::ranges::equal(invocation.value.as_list(), steps->as_list(), answers)) {
      return wrong_shape("txn_ok with the transaction filled in", body);
    }
    return {Outcome::ok, *steps, std::nullopt};
  }
  bool is_idempotent(const Invocation& invocation) const override {
    return invocation.value.is_list() &&
           std::ranges::all_of(invocation.value.as_list(), is_select_by_value);
  }
};

// Every client reads the rows of one early value.
GeneratorPtr final_predicate_reads(Duration timeout) {
  FinalPhase phase;
  phase.steps = [](std::size_t client, std::size_t) {
    const Value select = select_by_value(static_cast<std::int64_t>(client));
    return std::vector<OperationSpec>{{"txn", Value(Value::List{select})}};
  };
  phase.patience = timeout;
  return final_operations(std::move(phase));
}

}  // namespace

std::optional<IsolationLevel> isolation_level_of(const RunPlan& plan) {
  if (plan.promise == "none") return std::nullopt;
  const auto level =
      isolation_from(plan.promise.empty() ? "strict-serializable" : std::string_view(plan.promise));
  if (level) return level;
  throw place_of(plan, "check.promise")
      .error(
          fmt::format("workload `{}` cannot be checked against `{}`", plan.workload, plan.promise),
          did_you_mean(plan.promise, isolation_names()));
}

Value TransactionCodec::request(const Invocation& invocation) const {
  return Value::map({{"type", Value("txn")}, {"txn", invocation.value}});
}

Completion TransactionCodec::reply(const Invocation& invocation, const Value& body) const {
  const auto refused = completion_unless("txn_ok", *this, invocation, body);
  if (refused) return *refused;
  const Value* transaction = body.find("txn");
  const bool is_answer = transaction != nullptr && transaction->is_list() &&
                         invocation.value.is_list() &&
                         response_mismatch(invocation.value, *transaction).empty();
  if (!is_answer) return wrong_shape("txn_ok with the transaction filled in", body);
  return {Outcome::ok, *transaction, std::nullopt};
}

bool TransactionCodec::is_idempotent(const Invocation& invocation) const {
  return is_read_only(invocation.value);
}

WorkloadMaker read_append_workload(const RunPlan& plan) {
  return read_transaction_workload(plan, "append");
}
WorkloadMaker read_txn_workload(const RunPlan& plan) {
  return read_transaction_workload(plan, "w");
}

GeneratorPtr transaction_load(const TransactionLoadOptions& options,
                              std::shared_ptr<TransactionKeys> used) {
  return from_load(TransactionLoad(options, std::move(used)));
}

GeneratorPtr transaction_final_reads(std::shared_ptr<const TransactionKeys> used,
                                     Duration timeout) {
  FinalPhase last;
  last.steps = [used = std::move(used)](std::size_t place, std::size_t workers) {
    const std::int64_t keys = std::max<std::int64_t>(used->begun, 1);
    std::vector<OperationSpec> reads;
    std::size_t turn = 0;
    for (std::int64_t first = 0; first < keys; first += keys_read_together) {
      const std::int64_t end = std::min(first + keys_read_together, keys);
      const bool is_youngest = end == keys;
      if (turn++ % workers == place || is_youngest) reads.push_back(read_from(first, end));
    }
    return reads;
  };
  last.patience = timeout;
  return final_operations(std::move(last));
}

WorkloadMaker read_predicate_workload(const RunPlan& plan) {
  options_of_workload("predicate", plan.workload_options);  // it has none of its own
  return [has_final_reads = read_final_reads(plan.workload_options),
          level = isolation_level_of(plan), settings = read_workload_settings(plan, {"txn"})] {
    Workload workload;
    workload.is_hard_to_order = true;
    workload.is_held_to_promise = true;
    workload.codec = std::make_unique<PredicateCodec>();
    workload.main = main_phase(settings, from_load(PredicateLoad()));
    if (has_final_reads) workload.final = final_predicate_reads(settings.settle);
    if (level) workload.checkers.push_back(make_transaction_checker(*level));
    workload.checkers.push_back(
        std::make_unique<ActivityChecker>(required_kinds(settings, {{"txn", 1}})));
    return workload;
  };
}

}  // namespace faultrig
