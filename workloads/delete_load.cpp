#include "workloads/eventual.hpp"

#include <algorithm>
#include <utility>

#include "harness/generators/basics.hpp"
#include "harness/run/operation_errors.hpp"

namespace faultrig {
namespace {

// Deleted ones among which a reader chooses.
constexpr std::size_t remembered = 16;

struct OwnKey {
  std::int64_t key = 0;
  bool is_written = false;        // a write of it was acknowledged
  bool is_being_deleted = false;  // a deletion was invoked; no write comes after it
};

// An earlier attempt may have deleted the key, and many stores then reject every repetition.
bool is_rejected_deletion(const Event& event) {
  if (event.f != "delete" || !event.error || transport_failure_of(*event.error)) return false;
  const std::string_view code = error_prefix(*event.error);
  return code != "timeout" && code != "temporarily-unavailable";
}

class DeleteLoad {
 public:
  DeleteLoad(const DeleteLoadOptions& options, std::shared_ptr<UsedKeys> ledger)
      : options_(options), ledger_(std::move(ledger)) {}

  Offer next(const GeneratorContext& context) {
    const Workers workers = context.free.clients();
    if (workers.empty()) return Pending{};
    Random& random = *context.random;
    OfferedOperation operation;
    operation.worker = random.pick(workers);
    operation.time = context.now;
    std::vector<OwnKey>& keys = keys_of(operation.worker);
    OwnKey& own = keys[random.below(keys.size())];
    operation.f = kind_for(own, random);
    operation.key = Value(own.key);
    if (operation.f == "write") operation.value = Value(next_value_++);
    if (operation.f == "delete") own.is_being_deleted = true;
    if (operation.f == "read") operation.key = Value(any_key(random));
    return operation;
  }

  void see(const GeneratorEvent& happened) {
    const Event& event = happened.event;
    if (event.type == EventType::invoke) ledger_->begun = next_key_;
    if (event.f != "read" && event.key) {
      ledger_->expected.erase(*event.key);
      if (event.type == EventType::ok) {
        ledger_->expected[*event.key] = event.f == "write" ? event.value : Value();
      }
    }
    const auto place = static_cast<std::size_t>(happened.worker);
    const bool is_finished = event.type == EventType::ok || is_rejected_deletion(event);
    if (!is_finished || event.f == "read" || place >= own_.size()) return;
    const auto own = std::ranges::find_if(
        own_[place], [&](const OwnKey& key) { return Value(key.key) == event.key; });
    if (own == own_[place].end()) return;
    if (event.f == "write") own->is_written = true;
    if (event.f == "delete") retire(*own);
  }

 private:
  std::vector<OwnKey>& keys_of(WorkerId worker) {
    const auto place = static_cast<std::size_t>(worker);
    if (place >= own_.size()) own_.resize(place + 1);
    while (own_[place].size() < static_cast<std::size_t>(options_.keys)) {
      own_[place].push_back({next_key_++});
    }
    return own_[place];
  }

  // There is nothing to delete before something was acknowledged.
  std::string kind_for(const OwnKey& own, Random& random) const {
    std::vector<KindWeight> kinds = {{"read", options_.read_weight}};
    if (!own.is_being_deleted) kinds.push_back({"write", options_.write_weight});
    if (own.is_written) kinds.push_back({"delete", options_.delete_weight});
    return draw_kind(kinds, random);
  }

  void retire(OwnKey& own) {
    deleted_.push_back(own.key);
    if (deleted_.size() > remembered) deleted_.erase(deleted_.begin());
    own = {next_key_++};
  }

  std::int64_t any_key(Random& random) const {
    if (!deleted_.empty() && random.chance({1, 2})) return random.pick(deleted_);
    return random.between(std::max<std::int64_t>(0, next_key_ - recent()), next_key_ - 1);
  }
  std::int64_t recent() const {
    return static_cast<std::int64_t>(own_.size()) * std::int64_t{options_.keys};
  }

  DeleteLoadOptions options_;
  std::shared_ptr<UsedKeys> ledger_;
  std::vector<std::vector<OwnKey>> own_;  // by worker
  std::vector<std::int64_t> deleted_;     // the latest ones
  std::int64_t next_key_ = 0;
  std::int64_t next_value_ = 1;
};

}  // namespace

GeneratorPtr delete_load(const DeleteLoadOptions& options, std::shared_ptr<UsedKeys> used) {
  return from_load(DeleteLoad(options, std::move(used)));
}

}  // namespace faultrig
