#include "workloads/queue_backlog.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "checkers/history/quoted_integer.hpp"
#include "workloads/forwarding_codec.hpp"
#include "workloads/on_event.hpp"

namespace faultrig {
namespace {

constexpr Duration between_drains = std::chrono::seconds(1);
constexpr int max_waits = 3;  // of the whole phase, in units of `within`

// It takes several rounds to see that items are still arriving.
Duration max_backlog_time(Duration within) {
  return std::max(max_waits * within, 5 * between_drains);
}

struct Backlog {
  std::set<Value> missing;  // acknowledged, and not dequeued
  std::set<Value> early;    // dequeued, and not acknowledged
  std::size_t unknown_dequeues = 0;
  std::optional<Time> watch_until;
};

class BacklogCodec final : public ForwardingCodec {
 public:
  BacklogCodec(std::unique_ptr<ClientCodec> inner, std::shared_ptr<Backlog> backlog)
      : ForwardingCodec(std::move(inner)), backlog_(std::move(backlog)) {}

  Completion reply(const Invocation& invocation, const Value& body) const override {
    Completion completion = ForwardingCodec::reply(invocation, body);
    if (completion.outcome != Outcome::ok) return completion;
    const Value element = unquoted_integer(completion.value);
    if (invocation.f == "enqueue") {
      if (backlog_->early.erase(element) == 0) backlog_->missing.insert(element);
    } else if (!element.is_nil() && backlog_->missing.erase(element) == 0) {
      backlog_->early.insert(element);
    }
    return completion;
  }

 private:
  std::shared_ptr<Backlog> backlog_;
};

class RepeatedDrain final : public Generator {
 public:
  RepeatedDrain(FinalPhase drain, Duration within, std::shared_ptr<const Backlog> backlog)
      : drain_(std::move(drain)),
        within_(within),
        backlog_(std::move(backlog)),
        quiet_(drain_.quiet),
        round_(final_operations(drain_)) {
    drain_.quiet = {};
  }

  Offer offer(const GeneratorContext& context) override {
    if (!began_) began_ = last_arrival_ = context.now + quiet_;
    if (context.now < next_round_) return Pending{next_round_};
    Offer offer = round_.offer(context);
    const bool is_awaited =
        backlog_->missing.size() > backlog_->unknown_dequeues &&
        context.now < std::min(last_arrival_ + within_, *began_ + max_backlog_time(within_));
    if (!std::holds_alternative<Exhausted>(offer) ||
        !(is_awaited || context.now < backlog_->watch_until))
      return offer;
    // A round's own quiet time starts again with each offer, so it could not outlast the short
    // extensions of the phase's time limit.
    round_ = final_operations(drain_);
    next_round_ = context.now + between_drains;
    return Pending{next_round_};
  }
  void take() override { round_.take(); }
  void update(const GeneratorContext& context, const GeneratorEvent& happened) override {
    const Event& event = happened.event;
    if (event.type == EventType::ok && !event.value.is_nil()) last_arrival_ = event.time;
    round_.update(context, happened);
  }
  std::unique_ptr<Generator> clone() const override {
    return std::make_unique<RepeatedDrain>(*this);
  }

 private:
  FinalPhase drain_;
  Duration within_;
  std::shared_ptr<const Backlog> backlog_;
  Duration quiet_;  // before the first round
  GeneratorPtr round_;
  std::optional<Time> began_;
  Time last_arrival_{}, next_round_{};
};

}  // namespace

void drain_with_backlog(FinalPhase drain, Duration within, Duration watch, Workload& workload) {
  const auto backlog = std::make_shared<Backlog>();
  workload.codec = std::make_unique<BacklogCodec>(std::move(workload.codec), backlog);
  workload.main = std::make_unique<OnEvent>(
      std::move(workload.main), [backlog, watch](const GeneratorEvent& happened) {
        const Event& event = happened.event;
        if (event.f == "dequeue" && event.type == EventType::info) ++backlog->unknown_dequeues;
        if (event.f == "dequeue" && event.type == EventType::ok && !event.value.is_nil() &&
            !backlog->watch_until) {
          backlog->watch_until = event.time + watch;
        }
      });
  workload.final = std::make_unique<RepeatedDrain>(std::move(drain), within, backlog);
  workload.final_wait = max_backlog_time(within);
}

}  // namespace faultrig
