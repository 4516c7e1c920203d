#include "workloads/register.hpp"

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <utility>

#include "harness/generators/combinators.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

struct LiveKey {
  std::int64_t key = 0;
  int issued = 0;
  std::int64_t next_value = 1;
  std::optional<std::int64_t> seen;           // the value most recently acknowledged or read
  std::optional<std::int64_t> replaced = {};  // what `seen` was before that
  int comparisons = 0;
};

class RegisterLoad : public Generator {
 public:
  RegisterLoad(const RegisterLoadOptions& options, std::shared_ptr<UsedKeys> ledger)
      : options_(options), ledger_(std::move(ledger)), next_key_(options.keys) {
    for (int key = 0; key < options.keys; ++key) live_.push_back(LiveKey{key, 0, 1, std::nullopt});
    if (options.writes_cold_key) cold_ = LiveKey{next_key_++, 0, 1, std::nullopt};
    if (cold_ && options.reread_after == Duration{}) ledger_->cold = cold_->key;
  }

  Offer offer(const GeneratorContext& context) override {
    const Workers workers = context.free.clients();
    if (workers.empty()) return Pending{};
    offered_at_ = context.now;
    offers_reread_ = !idle_.empty() && context.now >= idle_.front().due;
    if (offers_reread_) {
      rereader_ = context.random->pick(workers);
      return OfferedOperation{rereader_, context.now, "read", Value(idle_.front().key), {}};
    }
    place_ = context.random->below(live_.size());
    after_ = live_[place_];
    OfferedOperation operation;
    operation.worker = context.random->pick(workers);
    operation.time = context.now;
    operation.key = Value(after_.key);
    fill(operation, after_, *context.random, operation.worker < options_.readers);
    ++after_.issued;
    offers_cold_write_ = cold_ && !is_cold_key_busy_ && operation.f == "write";
    if (offers_cold_write_) {
      operation.key = Value(cold_->key);
      operation.value = Value(options_.distinct ? cold_->next_value : 1);
    }
    return operation;
  }
  void take() override {
    if (offers_reread_) {
      rereading_[rereader_] = idle_.front().key;
      idle_.pop_front();
      return;
    }
    if (offers_cold_write_) {
      is_cold_key_busy_ = true;
      ++cold_->next_value;
      return;
    }
    live_[place_] = after_;
    if (after_.issued >= options_.operations_per_key) {
      if (options_.reread_after > Duration{}) reread_later(after_.key, offered_at_);
      live_[place_] = LiveKey{next_key_++, 0, 1, std::nullopt};
    }
  }
  // Notes what an event shows of a live key.
  void update(const GeneratorContext&, const GeneratorEvent& happened) override {
    const Event& event = happened.event;
    if (event.type == EventType::invoke) remember_keys();
    if (event.type != EventType::invoke) end_reread(happened);
    if (event.type != EventType::invoke) end_cold_write(event);
    if (event.type != EventType::ok || !event.key || !event.key->is_integer()) return;
    const Value& seen = event.f == "cas" && event.value.is_list() && !event.value.as_list().empty()
                            ? event.value.as_list().back()
                            : event.value;
    if (!seen.is_integer()) return;
    const auto live = std::ranges::find(live_, event.key->as_integer(), &LiveKey::key);
    if (live == live_.end() || live->seen == seen.as_integer()) return;
    live->replaced = std::exchange(live->seen, seen.as_integer());
  }
  std::unique_ptr<Generator> clone() const override {
    return std::make_unique<RegisterLoad>(*this);
  }

 private:
  struct IdleKey {
    std::int64_t key;
    Time due;
  };

  void reread_later(std::int64_t key, Time now) {
    idle_.push_back({key, now + options_.reread_after});
    ledger_->unread.insert(key);
  }

  void end_reread(const GeneratorEvent& happened) {
    const auto reread = rereading_.extract(happened.worker);
    if (!reread) return;
    if (happened.event.type != EventType::ok) {
      return reread_later(reread.mapped(), happened.event.time);
    }
    ledger_->unread.erase(reread.mapped());
  }

  // The write may have been turned into a first read of the key.
  void end_cold_write(const Event& event) {
    constexpr int max_attempts = 10;
    if (!cold_ || event.key != Value(cold_->key)) return;
    is_cold_key_busy_ = false;
    const bool is_written = event.type == EventType::ok && event.f == "write";
    if (!is_written && ++cold_->issued < max_attempts) return;
    if (options_.reread_after > Duration{}) reread_later(cold_->key, event.time);
    cold_.reset();
  }

  void fill(OfferedOperation& operation, LiveKey& at, Random& random, bool only_reads) const {
    if (only_reads) {
      operation.f = "read";
      return;
    }
    const std::uint64_t weights =
        options_.read_weight + options_.write_weight + options_.cas_weight;
    const std::uint64_t draw = random.below(weights);
    if (draw < options_.read_weight) {
      operation.f = "read";
    } else if (draw < options_.read_weight + options_.write_weight || !at.seen) {
      // There is nothing to compare with before a value was seen: write one.
      operation.f = "write";
      operation.value = fresh_value(at, random);
    } else {
      operation.f = "cas";
      // With the newest value alone, a fast system would hardly ever have to decline.
      const int turn = options_.sends_stale_cas && at.replaced ? ++at.comparisons : 0;
      std::int64_t expected = *at.seen;
      if (turn == 3) expected = at.replaced.value_or(expected);
      // A value that is too high, and never written, shows a comparison with <= in place of ==.
      if (turn == 6 && options_.distinct) expected = at.next_value++;
      operation.value = Value::list({Value(expected), Value(fresh_value(at, random))});
    }
  }

  std::int64_t fresh_value(LiveKey& at, Random& random) const {
    return options_.distinct ? at.next_value++ : random.between(1, options_.values);
  }

  void remember_keys() const {
    if (ledger_->begun == next_key_) return;  // nothing new
    ledger_->live.clear();
    for (const LiveKey& live : live_) ledger_->live.push_back(live.key);
    std::sort(ledger_->live.begin(), ledger_->live.end());
    ledger_->begun = next_key_;
  }

  RegisterLoadOptions options_;
  std::shared_ptr<UsedKeys> ledger_;
  std::vector<LiveKey> live_;
  std::int64_t next_key_;
  std::optional<LiveKey> cold_;  // until it has been written
  bool is_cold_key_busy_ = false, offers_cold_write_ = false;
  // The operation on offer: the place of its key, and what that is once it is taken.
  std::size_t place_ = 0;
  LiveKey after_;
  Time offered_at_{};
  bool offers_reread_ = false;  // instead, of the first idle key
  WorkerId rereader_ = 0;
  std::deque<IdleKey> idle_;  // retired keys of a long run, until they are read again
  std::map<WorkerId, std::int64_t> rereading_;
};

// The live keys, then its share of the retired ones. Every client reads the cold key, since a node
// that has restored a snapshot may lack it.
std::vector<OperationSpec> final_reads_of(const UsedKeys& used, std::size_t place,
                                          std::size_t workers, const Value& mark) {
  std::vector<std::int64_t> keys = used.live;
  for (auto key = static_cast<std::int64_t>(place); key < used.begun;
       key += static_cast<std::int64_t>(workers)) {
    if (used.kept && !used.kept->has(key, used.begun) && !used.unread.contains(key)) continue;
    if (!std::binary_search(used.live.begin(), used.live.end(), key)) keys.push_back(key);
  }
  if (used.cold && *used.cold < used.begun && std::ranges::count(keys, *used.cold) == 0)
    keys.push_back(*used.cold);
  if (keys.empty()) keys = {0};  // nothing was invoked: does anyone answer?
  std::vector<OperationSpec> reads;
  for (const std::int64_t key : keys) reads.push_back({"read", mark, Value(key)});
  return reads;
}

}  // namespace

GeneratorPtr register_load(const RegisterLoadOptions& options, std::shared_ptr<UsedKeys> used) {
  return std::make_unique<RegisterLoad>(options, std::move(used));
}

GeneratorPtr register_final_reads(std::shared_ptr<const UsedKeys> used, Duration patience,
                                  const Value& mark) {
  FinalPhase phase;
  phase.steps = [used = std::move(used), mark](std::size_t place, std::size_t workers) {
    return final_reads_of(*used, place, workers, mark);
  };
  phase.patience = patience;
  return final_operations(std::move(phase));
}

GeneratorPtr reads_after_agreement(int keys, const WorkloadSettings& settings,
                                   const std::shared_ptr<UsedKeys>& used) {
  used->live = scripted_keys(settings);
  for (int key = 0; settings.script.empty() && key < keys; ++key) used->live.push_back(key);
  const GeneratorPtr first = register_final_reads(used, settings.settle);
  if (settings.convergence.count() == 0) return first;
  GeneratorPtr (*const pause)(Duration) = &sleep;
  return phases({first, pause(settings.convergence),
                 register_final_reads(used, settings.settle, Value("final"))});
}

}  // namespace faultrig
