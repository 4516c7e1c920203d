#include "workloads/causal.hpp"

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "harness/generators/basics.hpp"

namespace faultrig {
namespace {

class CausalRegisterLoad {
 public:
  CausalRegisterLoad(const CausalRegisterLoadOptions& options, std::shared_ptr<UsedKeys> used)
      : options_(options), used_(std::move(used)), next_cold_key_(options.keys) {}

  Offer next(const GeneratorContext& context) {
    const Workers workers = context.free.clients();
    if (workers.empty()) return Pending{};
    Random& random = *context.random;
    OfferedOperation operation;
    operation.worker = random.pick(workers);
    operation.time = context.now;
    if (may_write(operation.worker) &&
        random.chance({static_cast<std::uint32_t>(options_.write_weight),
                       static_cast<std::uint32_t>(options_.read_weight + options_.write_weight)})) {
      operation.f = "write";
      const std::optional<std::int64_t> cold = cold_key(operation.worker, context.now);
      operation.key = Value(cold ? *cold : key_to_write(operation.worker, random));
      operation.value = Value(next_value_++);
      set_has_read(operation.worker, false);
    } else {
      operation.f = "read";
      operation.key = Value(key_to_read(operation.worker, random));
    }
    return operation;
  }

  // A read that found a value is a cause; one of a key that nobody has written must do as well, or
  // nothing would ever be written.
  void see(const GeneratorEvent& happened) {
    const Event& event = happened.event;
    if (used_ != nullptr && next_cold_key_ > options_.keys) used_->begun = next_cold_key_;
    const bool has_read = event.type == EventType::ok && event.f == "read";
    if (has_read) set_has_read(happened.worker, true);
  }

 private:
  bool may_write(WorkerId worker) const {
    if (options_.read_weight == 0) return true;
    const auto place = static_cast<std::size_t>(worker);
    return place < has_read_.size() && has_read_[place];
  }
  void set_has_read(WorkerId worker, bool has_read) {
    const auto place = static_cast<std::size_t>(worker);
    if (place >= has_read_.size()) has_read_.resize(place + 1);
    has_read_[place] = has_read;
  }

  // A worker always has a key that awaits its second write, so every fault falls between two.
  std::optional<std::int64_t> cold_key(WorkerId worker, Time now) {
    constexpr int hot_writes_between = 3;
    if (options_.cold_write_gap == Duration{}) return std::nullopt;
    // The first is never written again, so it shows a store that loses everything early on.
    if (next_cold_key_ == options_.keys) return next_cold_key_++;
    ColdKeys& own = cold_[worker];
    if (own.hot_writes++ < hot_writes_between || now < own.not_before) return std::nullopt;
    own.hot_writes = 0;
    own.not_before = now + options_.cold_write_gap;
    if (own.written_once.size() < 2) return own.written_once.emplace_back(next_cold_key_++);
    const std::int64_t key = own.written_once.front();
    own.written_once.erase(own.written_once.begin());
    return key;
  }

  std::int64_t own_key(WorkerId worker) const { return worker % options_.keys; }

  std::int64_t key_to_write(WorkerId worker, Random& random) const {
    if (!random.chance({static_cast<std::uint32_t>(options_.stray_percent), 100})) {
      return own_key(worker);
    }
    return random.between(std::int64_t{0}, std::int64_t{options_.keys - 1});
  }
  // Any key but the own one, where there is another.
  std::int64_t key_to_read(WorkerId worker, Random& random) const {
    if (options_.keys == 1) return 0;
    const std::int64_t away = random.between(std::int64_t{1}, std::int64_t{options_.keys - 1});
    return (own_key(worker) + away) % options_.keys;
  }

  struct ColdKeys {
    std::vector<std::int64_t> written_once;
    std::int64_t hot_writes = 0;  // since the last cold one
    Time not_before{};
  };

  CausalRegisterLoadOptions options_;
  std::shared_ptr<UsedKeys> used_;
  std::map<WorkerId, ColdKeys> cold_;
  std::int64_t next_cold_key_;
  std::vector<bool> has_read_;  // by worker: since its last write
  std::int64_t next_value_ = 1;
};

}  // namespace

GeneratorPtr causal_register_load(const CausalRegisterLoadOptions& options,
                                  std::shared_ptr<UsedKeys> used) {
  return from_load(CausalRegisterLoad(options, std::move(used)));
}

}  // namespace faultrig
