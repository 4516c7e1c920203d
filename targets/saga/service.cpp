// A service. Calls come twice, late and in any order, so it remembers each step of each trip.
#include "targets/saga/saga_node.hpp"

namespace faultrig::saga {

void SagaNode::handle(Place from, const Reserve& call) {
  const Booking& booking = bookings_[call.orchestrator][{call.trip, call.step}];
  const bool is_too_late = booking.is_cancelled && !bugs_.has(Bug::saga_cancel_before_action);
  const bool is_refused = is_too_late || call.seats > most_seats;
  const bool is_new =
      !booking.is_reserved || (!booking.is_cancelled && bugs_.has(Bug::saga_retry_new_key));
  if (!is_refused && is_new) keep(call);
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
  if (is_new || bugs_.has(Bug::saga_compensation_not_idempotent)) keep(call);
  if (is_new) {
    announce("saga.cancel", {{"from_the_end", steps - call.step},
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

}  // namespace faultrig::saga
