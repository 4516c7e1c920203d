#include "workloads/locks.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "checkers/history/quoted_integer.hpp"
#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/fencing.hpp"
#include "checkers/linearizability/linearizability_checker.hpp"
#include "checkers/strings.hpp"
#include "harness/backend_traits.hpp"
#include "harness/generators/basics.hpp"
#include "harness/run/service.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/forwarding_codec.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

// Far from those of the main phase.
constexpr std::int64_t first_final_lock = 1'000'000;
constexpr std::int64_t first_probed_lock = 2'000'000;

class LockLoad final : public Generator {
 public:
  LockLoad(int locks, bool resends_releases) : locks_(locks), resends_releases_(resends_releases) {}

  Offer offer(const GeneratorContext& context) override {
    const Workers workers = context.free.clients();
    if (workers.empty()) return Pending{};
    Random& random = *context.random;
    OfferedOperation operation;
    operation.worker = random.pick(workers);
    operation.time = context.now;
    operation.value = Value(operation.worker);
    const std::optional<Value> held = held_by(operation.worker);
    // Now and then one that it does not hold, as far as it knows: an acquire that was given up may
    // have come through late.
    const bool releases = held || random.chance({1, 6});
    operation.f = releases ? "release" : "acquire";
    operation.key = held ? *held : Value(random.between(0, locks_ - 1));
    return operation;
  }

  void update(const GeneratorContext&, const GeneratorEvent& happened) override {
    const Event& event = happened.event;
    if (event.type == EventType::invoke || happened.worker < 0) return;
    const auto place = static_cast<std::size_t>(happened.worker);
    if (held_.size() <= place) held_.resize(place + 1);
    // A holder whose release never left would otherwise block the lock for the rest of the run.
    const bool is_unsent =
        transport_failure_of(event.error.value_or("")) == TransportFailure::not_sent;
    if (resends_releases_ && is_unsent) return;
    const bool may_hold =
        event.type == EventType::info || (event.f == "acquire" && event.type == EventType::ok);
    held_[place] = may_hold ? event.key : std::nullopt;
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<LockLoad>(*this); }

 private:
  std::optional<Value> held_by(WorkerId worker) const {
    const auto place = static_cast<std::size_t>(worker);
    return place < held_.size() ? held_[place] : std::nullopt;
  }

  std::int64_t locks_;
  bool resends_releases_;                   // off where a seed must reproduce its run
  std::vector<std::optional<Value>> held_;  // by worker: what it holds, or may hold
};

// After a response such as {"released": false}, the client does not hold the lock.
class IdempotentReleases final : public ForwardingCodec {
 public:
  using ForwardingCodec::ForwardingCodec;

  Completion reply(const Invocation& invocation, const Value& body) const override {
    Completion completion = ForwardingCodec::reply(invocation, body);
    const std::string error = completion.error.value_or("");
    const int status = http_status_in(error);
    const bool is_done = status / 100 == 2 && status != 202;
    const bool has_trouble =
        strings::contains_any(strings::lower_case(error),
                              {"error", "busy", "again", "retry", "unavailable", "timeout"}) &&
        !strings::contains_any(strings::lower_case(error),
                               {"held", "hold", "own", "not locked", "not found"});
    const bool has_changed_nothing = invocation.f == "release" && is_done && !has_trouble &&
                                     strings::contains_any(error, {"false", ":0", ": 0"});
    return has_changed_nothing ? Completion{Outcome::ok, invocation.value, std::nullopt}
                               : completion;
  }
};

// Reads "17" as 17, and the error that an unwritten key gets as nil. A 404 in other words may come
// from a proxy, and any 404 from a wrong path until some read has succeeded.
class GuardedValuesAsSent final : public ForwardingCodec {
 public:
  using ForwardingCodec::ForwardingCodec;

  Completion reply(const Invocation& invocation, const Value& body) const override {
    Completion completion = ForwardingCodec::reply(invocation, body);
    const bool is_ok = completion.outcome == Outcome::ok;
    if (invocation.f == "write" && is_ok) written_.insert(invocation.key);
    if (invocation.f != "read") return completion;
    has_read_value_ = has_read_value_ || is_ok;
    completion.value = unquoted_integer(completion.value);
    if (body.integer_or("code", 0) != static_cast<std::int64_t>(ErrorCode::key_does_not_exist))
      return completion;
    std::string form = completion.error.value_or("");
    std::erase_if(form, [](char c) { return c >= '0' && c <= '9'; });
    if (!written_.contains(invocation.key)) form_of_missing_key_ = form;
    const bool is_missing = has_read_value_ && form == form_of_missing_key_;
    return is_missing ? Completion{Outcome::ok, Value(), std::nullopt} : completion;
  }

 private:
  mutable std::set<std::optional<Value>> written_;
  mutable std::optional<std::string> form_of_missing_key_;
  mutable bool has_read_value_ = false;
};

// An acquire may take effect after its timeout, and its retries are then declined for good. So a
// client moves on to another lock if that happens before any client has got one. So does a copy of
// the generator, since the phase may be repeated.
class MovingOn final : public Generator {
 public:
  explicit MovingOn(GeneratorPtr inner) : inner_(std::move(inner)) {}

  Offer offer(const GeneratorContext& context) override {
    Offer offered = inner_.offer(context);
    if (auto* const acquire = std::get_if<OfferedOperation>(&offered)) {
      if (!first_move_) first_move_ = *unused_move_;
      const std::int64_t move = *first_move_ + clients_[acquire->worker].moves;
      *unused_move_ = std::max(*unused_move_, move + 1);
      acquire->key = Value(acquire->key.value().as_integer() + move * locks_per_move);
    }
    return offered;
  }
  void take() override { inner_.take(); }
  void update(const GeneratorContext& context, const GeneratorEvent& happened) override {
    inner_.update(context, happened);
    const Event& event = happened.event;
    Client& client = clients_[happened.worker];
    has_succeeded_ = has_succeeded_ || event.type == EventType::ok;
    client.may_hold = client.may_hold || event.type == EventType::info;
    if (client.may_hold && !has_succeeded_ && event.type == EventType::fail &&
        is_lock_refusal(event.error.value_or(""))) {
      client = {client.moves + 1, false};
    }
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<MovingOn>(*this); }

 private:
  static constexpr std::int64_t locks_per_move = 10'000;
  struct Client {
    std::int64_t moves = 0;
    bool may_hold = false;
  };

  GeneratorPtr inner_;
  std::map<WorkerId, Client> clients_;
  bool has_succeeded_ = false;
  std::optional<std::int64_t> first_move_;
  std::shared_ptr<std::int64_t> unused_move_ = std::make_shared<std::int64_t>(0);  // of all copies
};

// Everybody gets one that nobody has used yet, which is free whatever became of the others.
GeneratorPtr fresh_locks(std::int64_t first, Duration timeout) {
  FinalPhase phase;
  phase.steps = [first](std::size_t place, std::size_t) {
    const auto number = static_cast<std::int64_t>(place);
    return std::vector<OperationSpec>{{"acquire", Value(number), Value(first + number)}};
  };
  phase.patience = timeout;
  return final_operations(std::move(phase));
}

GeneratorPtr fencing_load(const std::vector<KindWeight>& kinds, std::int64_t locks,
                          std::int64_t first_value) {
  const auto step = [kinds, locks](std::int64_t& next, const GeneratorContext& context) {
    const std::string& kind = draw_kind(kinds, *context.random);
    const Value key(context.random->between(1, locks));
    const Value number(next++);
    return std::optional(OperationSpec{kind, kind == "write" ? number : Value(), key});
  };
  return from_state(first_value, step);
}

StaleReads meaning_of_stale_reads(const RunPlan& plan) {
  const Options& options = plan.workload_options;
  if (read_promise(options, Promise::eventual) == Promise::linearizable)
    return StaleReads::forbidden;
  return plan.has_own_system() && !options.has("consistency") ? StaleReads::suspicious
                                                              : StaleReads::allowed;
}

}  // namespace

Value LockCodec::request(const Invocation& invocation) const {
  return Value::map({{"type", invocation.f},
                     {"key", invocation.key.value_or(Value())},
                     {"owner", invocation.value}});
}

Completion LockCodec::reply(const Invocation& invocation, const Value& body) const {
  const auto refused = completion_unless(invocation.f + "_ok", *this, invocation, body);
  if (refused) return *refused;
  if (invocation.f == "release") return {Outcome::ok, invocation.value, std::nullopt};
  const Value* token = body.find("token");
  if (token == nullptr || !token->is_integer()) {
    return wrong_shape("acquire_ok with a token, a whole number", body);
  }
  return {Outcome::ok, *token, std::nullopt};
}

WorkloadMaker read_lock_workload(const RunPlan& plan) {
  const DeclaredOptions options = options_of_workload("lock", plan.workload_options);
  return [locks = options.small_integer("locks"), is_idempotent = options.boolean("idempotent"),
          is_own_system = plan.has_own_system(),
          resends_releases = !traits_of(plan.backend).is_deterministic,
          settings = read_workload_settings(plan, {"acquire", "release"})] {
    Workload workload;
    workload.model = is_idempotent ? "idempotent-fenced-lock" : "fenced-lock";
    workload.codec = std::make_unique<LockCodec>();
    if (is_idempotent)
      workload.codec = std::make_unique<IdempotentReleases>(std::move(workload.codec));
    workload.main = main_phase(settings, std::make_unique<LockLoad>(locks, resends_releases));
    workload.final = fresh_locks(first_final_lock, settings.settle);
    workload.probe = fresh_locks(first_probed_lock, settings.settle);
    if (is_own_system) {  // a bundled one's seeds must reproduce their runs
      workload.final = std::make_unique<MovingOn>(std::move(workload.final));
      workload.probe = std::make_unique<MovingOn>(std::move(workload.probe));
    }
    workload.checkers.push_back(make_linearizability_checker(workload.model));
    workload.checkers.push_back(std::make_unique<ActivityChecker>(
        required_kinds(settings, {{"acquire", 1}, {"release", 1}})));
    return workload;
  };
}

std::int64_t FencingCodec::token_of(const Invocation& invocation) const {
  const auto held = tokens_->find({invocation.worker, invocation.key.value_or(Value())});
  return held == tokens_->end() ? 0 : held->second;
}

Value FencingCodec::request(const Invocation& invocation) const {
  Value::Map body{{"type", invocation.f}, {"key", invocation.key.value_or(Value())}};
  const bool has_token = invocation.f == "write" || invocation.f == "release";
  if (has_token) body.emplace_back("token", token_of(invocation));
  if (invocation.f == "write") body.emplace_back("value", invocation.value);
  return Value(std::move(body));
}

Completion FencingCodec::reply(const Invocation& invocation, const Value& body) const {
  const auto refused = completion_unless(invocation.f + "_ok", *this, invocation, body);
  if (refused) return *refused;
  if (invocation.f == "read") {
    const Value* value = body.find("value");
    if (value == nullptr) return wrong_shape("read_ok with a value", body);
    return {Outcome::ok, *value, std::nullopt};
  }
  if (invocation.f == "acquire") {
    const Value* token = body.find("token");
    if (token == nullptr || !token->is_integer()) {
      return wrong_shape("acquire_ok with a whole number as token", body);
    }
    (*tokens_)[{invocation.worker, invocation.key.value_or(Value())}] = token->as_integer();
  }
  return {Outcome::ok, Value(token_of(invocation)), std::nullopt};
}

WorkloadMaker read_fencing_workload(const RunPlan& plan) {
  const DeclaredOptions options = options_of_workload("fencing", plan.workload_options);
  // A small number may also be a key's default, which would pass for a refused write.
  const bool may_have_data = plan.has_own_system() && !traits_of(plan.backend).is_deterministic;
  return [first_value = may_have_data ? 10'101 : 1,
          kinds = read_weights(options, {"acquire", "write", "release", "read"}),
          locks = options.integer("locks"), has_final_reads = read_final_reads(options),
          stale_reads = meaning_of_stale_reads(plan),
          is_simulated = traits_of(plan.backend).is_simulated,
          settings = read_workload_settings(plan, {"acquire", "write", "release", "read"})] {
    Workload workload;
    workload.is_hard_to_order = true;
    workload.codec = std::make_unique<FencingCodec>();
    if (!is_simulated)  // a stored simulation must replay exactly
      workload.codec = std::make_unique<GuardedValuesAsSent>(std::move(workload.codec));
    workload.main = main_phase(settings, fencing_load(kinds, locks, first_value));
    workload.probe = probe_with({"read", Value(), Value(1)});
    FinalPhase last;
    last.steps = [locks](std::size_t, std::size_t) {
      std::vector<OperationSpec> reads;
      for (std::int64_t key = 1; key <= locks; ++key)
        reads.push_back({"read", Value(), Value(key)});
      return reads;
    };
    last.patience = settings.settle;
    if (has_final_reads) workload.final = final_operations(std::move(last));
    workload.checkers.push_back(make_fencing_checker(stale_reads, settings.clients));
    workload.checkers.push_back(
        std::make_unique<ActivityChecker>(std::vector<std::string>{"acquire", "write"}));
    return workload;
  };
}

}  // namespace faultrig
