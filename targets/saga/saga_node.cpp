#include "targets/saga/saga_node.hpp"

#include <algorithm>

namespace faultrig::saga {
namespace {

constexpr std::chrono::seconds patience(1);  // with an audit
constexpr std::size_t most_open = 1'000;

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
  if (open_.size() >= most_open) {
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
  keep(progress, !bugs_.has(Bug::saga_log_lost));
  if (open_.contains(progress.trip)) return call_service(progress);
  const auto client = clients_.extract(progress.trip);
  if (client && step == steps) reply(client.mapped(), {{"type", "book_ok"}});
  if (client && step < 0) {
    decline(client.mapped(), ErrorCode::abort, "a step has failed, and all are undone");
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
    if (now() - entry.second.since < patience) return false;
    decline(entry.second.client, ErrorCode::temporarily_unavailable, "a service is away");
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

}  // namespace faultrig::saga
