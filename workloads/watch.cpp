#include "workloads/watch.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "checkers/invariants/activity.hpp"
#include "checkers/revisions/revisioned_kv.hpp"
#include "harness/generators/basics.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

struct WatchOptions {
  std::vector<KindWeight> kinds;
  std::int64_t keys = 0;
  std::int64_t watch_ms = 0;
  bool has_final_reads = true;
};

// What the replies so far have shown; the generator builds its requests on it.
struct KnownRevisions {
  std::int64_t first = 0, latest = 1, compacted = 0;
  std::int64_t watched = 0;  // the last event that a watch of all keys delivered
  std::map<std::string, std::int64_t> modified;
};

Value::Map all_watched_keys() { return {{"key", "k"}, {"end", "l"}}; }

class WatchCodec final : public ClientCodec {
 public:
  WatchCodec(std::shared_ptr<KnownRevisions> known, std::int64_t watch_ms)
      : known_(std::move(known)), watch_ms_(watch_ms) {}

  Value request(const Invocation& invocation) const override {
    Value::Map body = invocation.value.as_map();
    body.emplace_back("type", "kv_" + invocation.f);
    if (invocation.f == "watch") body.emplace_back("duration_ms", watch_ms_);
    return Value(std::move(body));
  }

  Completion reply(const Invocation& invocation, const Value& body) const override {
    const std::string type = "kv_" + invocation.f + "_ok";
    if (const auto refused = completion_unless(type, *this, invocation, body)) return *refused;
    const Value* result = body.find("result");
    if (result == nullptr || !(invocation.f == "watch" ? result->is_list() : result->is_map())) {
      return wrong_shape(type + " with a result", body);
    }
    learn(invocation, *result);
    return {Outcome::ok, *result, std::nullopt};
  }

  bool is_idempotent(const Invocation& invocation) const override {
    return invocation.f == "range" || invocation.f == "watch";
  }

 private:
  void learn(const Invocation& invocation, const Value& result) const {
    KnownRevisions& known = *known_;
    const Value& input = invocation.value;
    if (invocation.f == "compact") {
      known.compacted = std::max(known.compacted, input.integer_or("revision", 0));
    } else if (invocation.f != "watch") {
      const std::int64_t revision = result.integer_or("revision", 1);
      if (known.first == 0) known.first = revision;
      known.latest = std::max(known.latest, revision);
      if (invocation.f == "put") known.modified[input.string_or("key", "")] = revision;
      if (invocation.f == "delete") known.modified.erase(input.string_or("key", ""));
    } else if (input.find("end") != nullptr && !result.as_list().empty()) {
      const Value* events = result.as_list().back().find("events");
      if (events == nullptr || !events->is_list() || events->as_list().empty()) return;
      known.watched = std::max(known.watched, events->as_list().back().integer_or("revision", 0));
    }
  }

  std::shared_ptr<KnownRevisions> known_;
  std::int64_t watch_ms_;
};

OperationSpec draw_watch_operation(const WatchOptions& options, const KnownRevisions& known,
                                   std::int64_t& next_value, Random& random) {
  // How far back old reads, watches and compactions reach.
  constexpr std::int64_t window = 40;
  const std::int64_t oldest =
      std::min(known.latest, std::max({known.first, known.compacted, std::int64_t{1}}));
  const auto recent = [&] {
    return random.between(std::max(oldest, known.latest - window), known.latest);
  };
  const auto key_named = [&](std::int64_t number) {
    return "k" + std::to_string(number % options.keys);
  };
  const std::int64_t number = random.between(0, options.keys - 1);
  const std::string key = key_named(number);
  const std::string& kind = draw_kind(options.kinds, random);
  const Value just_key = Value::map({{"key", key}});
  if (kind == "put") return {kind, Value::map({{"key", key}, {"value", next_value++}})};
  if (kind == "delete") return {kind, just_key};
  if (kind == "compact") return {kind, Value::map({{"revision", recent()}})};
  if (kind == "txn") {
    const auto modified = known.modified.find(key);
    const std::int64_t expected = modified == known.modified.end() ? 0 : modified->second;
    Value::List steps = {
        Value::map({{"put", Value::map({{"key", key}, {"value", next_value++}})}})};
    if (options.keys > 1) {
      steps.push_back(Value::map({{"delete", Value::map({{"key", key_named(number + 1)}})}}));
    }
    return {kind,
            Value::map({{"if", Value::list({Value::map({{"key", key}, {"revision", expected}})})},
                        {"then", Value(std::move(steps))},
                        {"else", Value::list({Value::map({{"range", just_key}})})}})};
  }
  Value::Map input = random.chance({1, 4}) ? just_key.as_map() : all_watched_keys();
  if (kind == "watch") {
    const bool resumes = random.chance({1, 2});
    input.emplace_back("revision", resumes ? std::max(oldest, known.watched + 1)
                                   : random.chance({1, 2})
                                       ? std::max(oldest, known.latest - 10 * window)
                                       : recent());
  } else if (random.chance({1, 3})) {
    input.emplace_back("revision", recent());
  } else if (random.chance({1, 3})) {
    input.emplace_back("limit", 2);
  }
  return {kind, Value(std::move(input))};
}

}  // namespace

WorkloadMaker read_watch_workload(const RunPlan& plan) {
  const DeclaredOptions options = options_of_workload("watch", plan.workload_options);
  const WatchOptions watch{
      read_weights(options, {"put", "delete", "txn", "range", "watch", "compact"}),
      options.integer("keys"), options.integer("watch_ms"), read_final_reads(options)};
  return [watch, settings = read_workload_settings(plan, {})] {
    const auto known = std::make_shared<KnownRevisions>();
    const auto step = [watch, known](std::int64_t& next_value, const GeneratorContext& context) {
      return std::optional(draw_watch_operation(watch, *known, next_value, *context.random));
    };
    const OperationSpec read_all{"range", Value(all_watched_keys())};
    Workload workload;
    workload.is_hard_to_order = true;
    workload.codec = std::make_unique<WatchCodec>(known, watch.watch_ms);
    workload.main = main_phase(settings, from_state(std::int64_t{1}, step));
    workload.probe = probe_with(read_all);
    FinalPhase last;
    last.steps = [read_all](std::size_t, std::size_t) { return std::vector{read_all}; };
    last.patience = settings.settle;
    if (watch.has_final_reads) workload.final = final_operations(std::move(last));
    workload.checkers.push_back(make_revisioned_kv_checker());
    // Compactions only disturb the watches, and a short run may have none.
    std::vector<KindWeight> checked = watch.kinds;
    std::erase_if(checked, [](const KindWeight& kind) { return kind.f == "compact"; });
    workload.checkers.push_back(
        std::make_unique<ActivityChecker>(required_kinds(settings, checked)));
    return workload;
  };
}

}  // namespace faultrig
