#include "workloads/existing_rows.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "harness/generators/basics.hpp"
#include "harness/generators/combinators.hpp"
#include "harness/run/service.hpp"

namespace faultrig {
namespace {

constexpr Duration first_read_gap = std::chrono::milliseconds(100);
// Larger numbers, such as timestamps, are out of the reach of any run.
constexpr std::int64_t max_reachable_row = 100'000'000;

struct ExistingRows {
  std::set<Value> rows;
  std::int64_t first_unused = 0;
  bool is_final = false;  // an add has been sent
};

class WithoutExistingRows final : public ClientCodec {
 public:
  WithoutExistingRows(std::unique_ptr<ClientCodec> inner, std::shared_ptr<ExistingRows> existing)
      : inner_(std::move(inner)), existing_(std::move(existing)) {}

  Value request(const Invocation& invocation) const override {
    existing_->is_final = existing_->is_final || invocation.f != "read";
    return inner_->request(invocation);
  }
  Completion reply(const Invocation& invocation, const Value& body) const override {
    const Value* const shown = body.find("value");
    if (shown == nullptr || !shown->is_list()) return inner_->reply(invocation, body);
    if (!existing_->is_final) note_rows(shown->as_list());
    if (existing_->rows.empty()) return inner_->reply(invocation, body);
    Value::List added = shown->as_list();
    std::erase_if(added, [&](const Value& row) { return existing_->rows.contains(row); });
    return inner_->reply(
        invocation, Value::map({{"type", body.field_or_nil("type")}, {"value", std::move(added)}}));
  }
  bool is_idempotent(const Invocation& invocation) const override {
    return inner_->is_idempotent(invocation);
  }

 private:
  void note_rows(const Value::List& rows) const {
    for (const Value& row : rows) {
      existing_->rows.insert(row);
      if (!row.is_integer() || row.as_integer() >= max_reachable_row) continue;
      existing_->first_unused = std::max(existing_->first_unused, row.as_integer() + 1);
    }
  }

  std::unique_ptr<ClientCodec> inner_;
  std::shared_ptr<ExistingRows> existing_;
};

class AfterFirstRead final : public Generator {
 public:
  AfterFirstRead(GeneratorPtr load, std::shared_ptr<const ExistingRows> existing, Duration timeout)
      : load_(std::move(load)), existing_(std::move(existing)), timeout_(timeout) {}

  Offer offer(const GeneratorContext& context) override {
    if (!has_read_) {
      if (is_reading_) return Pending{};
      return context.now < next_read_ ? Offer(Pending{next_read_}) : offer_now({"read"}, context);
    }
    Offer offer = load_.offer(context);
    auto* const operation = std::get_if<OfferedOperation>(&offer);
    if (operation != nullptr && operation->value.is_integer()) {
      operation->value = operation->value.as_integer() + existing_->first_unused;
    }
    return offer;
  }
  void take() override {
    if (has_read_) load_.take();
  }
  void update(const GeneratorContext& context, const GeneratorEvent& happened) override {
    if (has_read_) return load_.update(context, happened);
    const Event& event = happened.event;
    deadline_ = deadline_.value_or(event.time + timeout_);
    is_reading_ = event.type == EventType::invoke;
    has_read_ = !is_reading_ && (!should_repeat_first_read(event) || event.time >= deadline_);
    next_read_ = event.time + first_read_gap;
  }
  std::unique_ptr<Generator> clone() const override {
    return std::make_unique<AfterFirstRead>(*this);
  }

 private:
  GeneratorPtr load_;
  std::shared_ptr<const ExistingRows> existing_;
  Duration timeout_;
  std::optional<Time> deadline_;
  Time next_read_{};
  bool is_reading_ = false, has_read_ = false;
};

}  // namespace

void ignore_existing_rows(Workload& workload, Duration first_read_timeout) {
  const auto existing = std::make_shared<ExistingRows>();
  workload.codec = std::make_unique<WithoutExistingRows>(std::move(workload.codec), existing);
  workload.main = clients(
      std::make_unique<AfterFirstRead>(std::move(workload.main), existing, first_read_timeout));
}

bool should_repeat_first_read(const Event& completion) {
  const std::string error = completion.error.value_or("");
  const auto unavailable = static_cast<std::int64_t>(ErrorCode::temporarily_unavailable);
  return transport_failure_of(error) || error_word(error) == error_name(unavailable) ||
         error.find(": status 503") != error.npos;
}

}  // namespace faultrig
