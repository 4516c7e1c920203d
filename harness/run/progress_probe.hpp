// Measures whether clients are served after healing, against their service before the first fault.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history/event.hpp"
#include "harness/client.hpp"
#include "harness/generators/generator.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Counts the requests that were served before the first fault, as a baseline for the healthy
// system.
//
// Cost: a comparison for each event, and nearly nothing once faults have begun.
class CalmBefore {
 public:
  // Counts a completion as served, or as unserved after a refusal or a transport failure. It also
  // remembers the first read-only request.
  void see(const Event& event, const ClientCodec& codec);
  // Returns whether at least half of the requests were refused or timed out even without faults.
  // Later failures then prove nothing: the network is too slow for the system, or for the clients'
  // timeout.
  bool served_few() const { return unserved_ > 0 && unserved_ >= served_; }
  // Returns the warning that progress is not checked because too few requests were served even
  // before the first fault.
  static std::string why_unchecked(std::chrono::milliseconds timeout);
  // Returns a generator that repeats the first read-only request, or null if there was none.
  GeneratorPtr question() const;

 private:
  std::optional<Event> asked_;
  std::int64_t served_ = 0;
  std::int64_t unserved_ = 0;
};

// Watches the requests of the progress check. A built-in workload sends requests that must succeed.
// A Lua script may instead stop sending, or read a key that does not exist, and neither is the
// system's fault. Cost: a few comparisons for each event of that phase.
class ProgressProbe {
 public:
  // `core` is the majority that has been healed.
  ProgressProbe(const RunPlan& plan, std::vector<NodeName> core, Time now);

  // Starts an attempt, in which only responses that arrive within `limit` count.
  void begin_attempt(Time now, Duration limit);
  // Records whether a completion shows that a client was served before the attempt's deadline, or
  // that a node of the healed majority failed a valid request.
  void see(const Event& event);
  // Whether an operation of this attempt succeeded in time.
  bool has_succeeded() const { return has_succeeded_; }
  // Writes the result into the record, or else a warning that says why there is none.
  void conclude(const CalmBefore& calm, RunRecord& run) const;

 private:
  bool is_script_;
  ProgressRecord record_;
  Time begun_{}, deadline_{};
  bool has_succeeded_ = false;
  bool was_let_down_ = false;  // a node of the majority failed a valid request of this attempt
};

}  // namespace faultrig
