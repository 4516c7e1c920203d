// Finds an application, or one of its replicas, that accepts no more updates after healing. Final
// reads cannot show that: they may come from a cache, another replica or the database itself.
//
// Cost: a set lookup for each completed update.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/event.hpp"
#include "checkers/history/operation.hpp"
#include "harness/client.hpp"
#include "harness/cluster.hpp"

namespace faultrig {

// Whether updates of this kind depend on no earlier state, so that some of them must succeed.
bool inserts_new_item(std::string_view f);

// Whether the workload sends the same `add` more than once. A system may confirm a repeat from its
// memory although it can accept nothing new.
inline bool retries_requests(std::string_view workload) {
  return workload == "exactly_once" || workload == "delivery";
}

// Finds the repeats of that kind that succeeded, given a history's operations in order: the copies
// of accepted requests, and the retries of those that were sent before `healed`.
class ConfirmedRepeats {
 public:
  explicit ConfirmedRepeats(std::string_view workload, Time healed = Time::min())
      : has_repeats_(retries_requests(workload)), healed_(healed) {}
  bool contains_next(const Operation& operation);

 private:
  bool has_repeats_;
  Time healed_;
  std::set<Value> known_;  // the elements that the system may confirm from its memory
};

// Whether an error in lower case is about something that frees up by itself unless the system leaks
// it, such as connections or file descriptors. Running out of that is no quota.
bool mentions_leakable_resource(std::string_view error);

// After a server error, a node must respond to this many updates in a row without another one.
inline constexpr int min_steady_updates = 5;

// Finds a node whose reads alternate between successes and server errors.
class FlappingReads {
 public:
  void note(bool is_server_error);
  // How often errors have returned since `min_steady_updates` reads in a row had none.
  int relapses() const { return relapses_; }
  // A few outages in a row cause fewer relapses than this.
  bool is_flapping() const { return relapses_ >= 4; }
  bool is_steady() const { return streak_ == min_steady_updates; }

 private:
  int streak_ = 0, relapses_ = 0;
};

class UpdateRecovery {
 public:
  enum class Period { before_faults, under_faults, after_healing };

  explicit UpdateRecovery(std::string_view workload = "")
      : declines_writes_(workload == "fencing"), has_repeats_(retries_requests(workload)) {}

  // Records a client's event. `codec` distinguishes updates from reads.
  void see(const Event& event, Period period, const ClientCodec& codec);

  // Returns the nodes that have yet to serve an update after healing. Until some node has, these
  // are all that ever served one. After that, they are the remaining nodes that served updates
  // before the first fault, if several did, which excludes standbys. Finally, nodes that serve one
  // kind of update must serve every kind that worked before, each for itself if several did.
  std::vector<NodeName> awaited() const;
  // The nodes that have served an update since healing, but keep returning server errors too, as
  // when a pool has kept some dead connections. One that did so before the faults is left out.
  std::vector<NodeName> unsteady() const;
  // The nodes whose reads have had both successes and server errors since healing, and too few
  // successes in a row since the last error.
  std::vector<NodeName> with_unsteady_reads() const;
  // Whether several nodes were serving updates when the faults began, and none was refusing them. A
  // node whose clients only read has done neither.
  bool have_all_served() const;
  // Whether each kind of update has been served since healing, by any node.
  bool has_recovered() const { return !served_after_healing_.empty() && awaited_kinds_.empty(); }

 private:
  void note_read(const Event& event, Period period);
  void note_kind_on_node(const Event& event, Period period);

  struct NodesOfKind {
    std::set<NodeName> served_before_faults, failing;
  };
  std::map<std::string, NodesOfKind> kinds_;
  std::map<ProcessId, Value> updating_;  // with the input of its request
  bool declines_writes_;                 // even before the first fault
  bool has_repeats_;
  Value last_before_healing_;  // elements increase, so this and all below it are repeats
  std::set<Value> accepted_after_healing_;
  std::set<std::string> awaited_kinds_;  // these succeeded before the first fault
  std::set<NodeName> ever_served_, served_before_faults_, served_after_healing_;
  std::set<NodeName> refused_before_faults_, erred_before_faults_, flapped_before_faults_;
  std::map<NodeName, int> updates_since_error_;     // for nodes with one since the first fault
  std::set<NodeName> failed_reads_, served_reads_;  // since healing
  std::map<NodeName, FlappingReads> reads_;
};

}  // namespace faultrig
