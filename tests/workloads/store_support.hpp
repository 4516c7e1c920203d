// Runs a whole workload in virtual time against an in-memory store, without a cluster.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "checkers/history/history.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// Returns the store's reply to a request, or nil for no reply.
using Answer = std::function<Value(const Value& request)>;

struct Ran {
  std::vector<Event> events;
  std::size_t main_events = 0;
  Time ended{};
  History history() const { return history_from(events); }
};

// Runs the main phase for two seconds, and then the final phase. Every request takes 1 ms. During
// the first `refuse_for` of the final phase, all requests are rejected.
Ran run_against(const Answer& answer, const RunPlan& plan, Workload& workload,
                Duration refuse_for = {});

// "valid", or the validity and the first reason of the worst verdict.
std::string worst_of(const Workload& workload, const History& history);

}  // namespace faultrig
