// Trips that are booked in three steps, each at another service and committed there at once. If a
// step is refused or gets no answer, compensations undo it and the earlier ones, last first. So in
// the end a trip has all its steps or none. Meanwhile others see the half of it: a saga has no
// isolation.
//
// Every node is a service, and the orchestrator of the trips that its clients ask for. It writes
// down how far each has come, and repeats a message until it is answered.
//
// Source: Garcia-Molina and Salem, "Sagas" (1987).
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/small_structs.hpp"
#include "targets/kit/write_ahead_node.hpp"
#include "targets/saga/bugs.hpp"
#include "targets/saga/options.hpp"

namespace faultrig::saga {

inline constexpr std::int64_t steps = 3;
inline constexpr std::int64_t most_seats = 9;  // a service refuses more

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

  // service.cpp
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

}  // namespace faultrig::saga
