// Sagas that book a trip in three steps, each committed at once by a different service. If a step
// is rejected or times out, compensating transactions undo it and the earlier steps in reverse
// order. So a trip ends up with all its steps or none, but others can see it half done: a saga has
// no isolation.
//
// Every node is a service, and orchestrates its own clients' trips. An orchestrator logs each
// saga's progress and resends a call until it is answered. Calls may be duplicated, late or
// reordered, so a service remembers every step of every trip.
//
// Source: Garcia-Molina and Salem, "Sagas" (1987).
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/fields.hpp"
#include "targets/kit/option_checks.hpp"
#include "targets/kit/write_ahead_node.hpp"
#include "targets/saga/bugs.hpp"
#include "targets/saga/options.hpp"

namespace faultrig::saga {

inline constexpr std::int64_t steps = 3;
inline constexpr std::int64_t max_seats = 9;  // a service refuses more

using Trip = std::int64_t;

template <TypeName name>
struct Call {
  static constexpr std::string_view type = name.text;
  Place orchestrator = 0;
  Trip trip = 0;
  std::int64_t step = 0;
  std::int64_t seats = 0;
  static constexpr auto fields =
      std::tuple(field("orchestrator", &Call::orchestrator), field("seats", &Call::seats, 0, 1'000),
                 field("step", &Call::step, 0, steps - 1), field("trip", &Call::trip));
};
using Reserve = Call<"reserve">;    // also its record
using Reserved = Call<"reserved">;  // no seats: refused
using Cancel = Call<"cancel">;      // also its record
using Cancelled = Call<"cancelled">;

using Holdings = std::map<std::pair<Trip, std::int64_t>, std::int64_t>;  // seats by trip and step
using Audit = NumberMessage<"audit">;
struct Audited {  // what a service holds for the orchestrator that has asked
  static constexpr std::string_view type = "audited";
  std::int64_t number = 0;
  Holdings held;
  static constexpr auto fields =
      std::tuple(field("held", &Audited::held, -largest_field), field("number", &Audited::number));
};
using PeerMessage = std::variant<Reserve, Reserved, Cancel, Cancelled, Audit, Audited>;

// The step that a saga is at. Behind the last, or before the first, it is over.
struct Progress {
  static constexpr std::string_view type = "progress";
  Trip trip = 0;
  std::vector<std::int64_t> seats;  // of each step
  std::int64_t step = 0;
  std::int64_t failed = -1;  // the step from which it goes back; -1: it goes forward
  static constexpr auto fields = std::tuple(
      field("failed", &Progress::failed, -1, steps - 1), field("seats", &Progress::seats),
      field("step", &Progress::step, -1, steps), field("trip", &Progress::trip));
  bool is_sound() const { return std::ssize(seats) == steps; }
};
using Record = std::variant<Reserve, Cancel, Progress>;

class SagaNode final : public WriteAheadNode<SagaNode, PeerMessage, Record> {
 public:
  explicit SagaNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override { return std::to_string(open_.size()) + " open sagas"; }

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  static constexpr TimerId tick = 1;
  struct Booking {
    std::int64_t seats = 0;
    bool is_reserved = false, is_cancelled = false;
  };
  struct Saga {
    Progress progress;
    NodeTime since{};  // at this step
  };
  struct Auditor {
    Message client;
    NodeTime since{};
    std::set<Trip> unsettled = {};  // open at some time during the audit
    std::map<Place, Holdings> parts = {};
  };

  // Service
  void handle(Place from, const Reserve& call);
  void handle(Place from, const Cancel& call);
  void handle(Place from, const Audit& audit);
  void apply(const Reserve& call);
  void apply(const Cancel& call);

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void apply(const Progress& progress);
  void handle(Place from, const Reserved& answer);
  void handle(Place from, const Cancelled& answer);
  void handle(Place from, const Audited& answer);
  void move(Progress progress, std::int64_t step, std::int64_t failed);
  void call_service(const Progress& progress);
  std::int64_t step_to_cancel(const Progress& progress) const;

  Config config_;
  BugSet bugs_;
  std::map<Place, std::map<Holdings::key_type, Booking>> bookings_;  // by orchestrator
  std::map<Trip, Saga> open_;
  std::set<Trip> begun_;
  std::map<Trip, Message> clients_;
  std::map<std::int64_t, Auditor> auditors_;
  std::int64_t last_audit_ = 0;
};

namespace {

constexpr std::chrono::seconds timeout(1);  // with an audit
constexpr std::size_t max_open = 1'000;

}  // namespace

void SagaNode::on_start(const Start& start) {
  last_audit_ = replay(start).between(1, std::int64_t{1} << 52);
  set_timer(tick, config_.resend_ms);
}

void SagaNode::on_request(const Message& request) {
  const std::string type = request.body.string_or("type", "");
  if (type == "audit") {
    Auditor& auditor = auditors_[++last_audit_] = {request, now()};
    for (const auto& [trip, saga] : open_) auditor.unsettled.insert(trip);
    return post_to_all(Audit{last_audit_});
  }
  const Trip trip = request.body.integer_or("trip", -1);
  const Value* said = request.body.find("seats");
  const auto seats = field_from<std::vector<std::int64_t>>(said ? *said : Value(), 1, 1'000);
  if (type != "book" || trip < 0 || trip > largest_field || !seats || std::ssize(*seats) != steps) {
    return refuse(request, ErrorCode::not_supported,
                  "only audit, and book with a trip and the seats of three steps, 1 to 1000 each");
  }
  if (begun_.contains(trip)) {
    return refuse(request, ErrorCode::key_already_exists, "that trip was asked for before");
  }
  if (open_.size() >= max_open) {
    return refuse(request, ErrorCode::temporarily_unavailable, "too many sagas are open");
  }
  clients_.emplace(trip, request);
  for (auto& [number, auditor] : auditors_) auditor.unsettled.insert(trip);
  move({trip, *seats}, 0, -1);
}

// --- the orchestrator ---

void SagaNode::move(Progress progress, std::int64_t step, std::int64_t failed) {
  progress.step = step;
  progress.failed = failed;
  log_and_apply(progress, !bugs_.has(Bug::saga_log_lost));
  if (open_.contains(progress.trip)) return call_service(progress);
  const auto client = clients_.extract(progress.trip);
  if (client && step == steps) reply(client.mapped(), {{"type", "book_ok"}});
  if (client && step < 0) {
    reply_error(client.mapped(), ErrorCode::abort, "a step has failed, and all are undone");
  }
}

void SagaNode::apply(const Progress& progress) {
  begun_.insert(progress.trip);
  if (progress.step < 0 || progress.step == steps) {
    open_.erase(progress.trip);
  } else {
    open_[progress.trip] = {progress, now()};
  }
}

std::int64_t SagaNode::step_to_cancel(const Progress& progress) const {
  return bugs_.has(Bug::saga_wrong_order) ? progress.failed - progress.step : progress.step;
}

void SagaNode::call_service(const Progress& progress) {
  const bool is_forward = progress.failed < 0;
  const std::int64_t step = is_forward ? progress.step : step_to_cancel(progress);
  const Place service = (progress.trip + step) % cluster_size();
  const std::int64_t seats = progress.seats[static_cast<std::size_t>(step)];
  if (is_forward) return post(service, Reserve{place(), progress.trip, step, seats});
  post(service, Cancel{place(), progress.trip, step, seats});
}

void SagaNode::handle(Place, const Reserved& answer) {
  const auto saga = open_.find(answer.trip);
  if (saga == open_.end()) return;
  const Progress& progress = saga->second.progress;
  if (progress.failed >= 0 || progress.step != answer.step) return;
  if (answer.seats > 0) return move(progress, answer.step + 1, -1);
  move(progress, answer.step, answer.step);
}

void SagaNode::handle(Place, const Cancelled& answer) {
  const auto saga = open_.find(answer.trip);
  if (saga == open_.end()) return;
  const Progress& progress = saga->second.progress;
  if (progress.failed < 0 || step_to_cancel(progress) != answer.step) return;
  move(progress, progress.step - 1, progress.failed);
}

void SagaNode::on_timer(TimerId) {
  set_timer(tick, config_.resend_ms);
  std::erase_if(auditors_, [this](const auto& entry) {
    if (now() - entry.second.since < timeout) return false;
    reply_error(entry.second.client, ErrorCode::temporarily_unavailable, "a service is away");
    return true;
  });
  const std::map<Trip, Saga> open = open_;  // which changes meanwhile
  for (const auto& [trip, saga] : open) {
    const Progress& progress = saga.progress;
    const NodeTime waited = now() - saga.since;
    const bool is_late = waited >= std::chrono::milliseconds(config_.step_ms);
    if (is_late && progress.failed < 0) {
      // Nobody knows whether the step was done, so it is undone as well.
      const bool skips = bugs_.has(Bug::saga_timeout_not_compensated);
      const std::int64_t first = skips ? progress.step - 1 : progress.step;
      move(progress, first, std::max<std::int64_t>(first, 0));
    } else if (is_late && bugs_.has(Bug::saga_swallow_failed_compensation)) {
      move(progress, progress.step - 1, progress.failed);
    } else if (waited >= std::chrono::milliseconds(config_.resend_ms)) {
      call_service(progress);
    }
  }
}

// What the services hold for the sagas of this node that are over.
void SagaNode::handle(Place from, const Audited& answer) {
  const auto found = auditors_.find(answer.number);
  if (found == auditors_.end()) return;
  Auditor& auditor = found->second;
  auditor.parts.emplace(from, answer.held);
  if (std::ssize(auditor.parts) < cluster_size()) return;
  Value::List held;
  for (const auto& [service, part] : auditor.parts) {
    for (const auto& [step, seats] : part) {
      if (auditor.unsettled.contains(step.first)) continue;
      held.push_back(
          Value::map({{"seats", seats}, {"step", step.second + 1}, {"trip", step.first}}));
    }
  }
  reply(auditor.client, {{"type", "audit_ok"},
                         {"held", Value(std::move(held))},
                         {"open", field_value(auditor.unsettled)}});
  auditors_.erase(found);
}

// --- a service ---

void SagaNode::handle(Place from, const Reserve& call) {
  const Booking& booking = bookings_[call.orchestrator][{call.trip, call.step}];
  const bool is_too_late = booking.is_cancelled && !bugs_.has(Bug::saga_cancel_before_action);
  const bool is_refused = is_too_late || call.seats > max_seats;
  const bool is_new =
      !booking.is_reserved || (!booking.is_cancelled && bugs_.has(Bug::saga_retry_new_key));
  if (!is_refused && is_new) log_and_apply(call);
  post(from, Reserved{call.orchestrator, call.trip, call.step, is_refused ? 0 : call.seats});
}

void SagaNode::apply(const Reserve& call) {
  Booking& booking = bookings_[call.orchestrator][{call.trip, call.step}];
  booking.is_reserved = true;
  booking.seats += call.seats;
}

void SagaNode::handle(Place from, const Cancel& call) {
  const Booking& booking = bookings_[call.orchestrator][{call.trip, call.step}];
  const bool is_new = !booking.is_cancelled;
  if (is_new || bugs_.has(Bug::saga_compensation_not_idempotent)) log_and_apply(call);
  if (is_new) {
    trace_when_durable("saga.cancel", {{"from_the_end", steps - call.step},
                                       {"orchestrator", call.orchestrator + 1},
                                       {"trip", call.trip}});
  }
  post(from, Cancelled{call.orchestrator, call.trip, call.step});
}

void SagaNode::apply(const Cancel& call) {
  Booking& booking = bookings_[call.orchestrator][{call.trip, call.step}];
  booking.is_cancelled = true;
  if (booking.is_reserved) booking.seats -= call.seats;
}

void SagaNode::handle(Place from, const Audit& audit) {
  Audited answer{audit.number, {}};
  for (const auto& [step, booking] : bookings_[from]) {
    if (booking.seats != 0) answer.held.emplace(step, booking.seats);
  }
  post(from, std::move(answer));
}

// --- simulation ---

SimulatedTarget simulated_target() {
  SimulatedTarget target = simulated_target_of<SagaNode>("saga", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"resend_ms", &Config::resend_ms, "step_ms", &Config::step_ms,
                        "a lost call must be repeated before its step has failed"});
  return target;
}

}  // namespace faultrig::saga
