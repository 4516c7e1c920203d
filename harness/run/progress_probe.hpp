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

// The requests and responses before the first fault was injected: the measure of what a system does
// when nothing is broken.
//
// Cost: a comparison an event, and none that counts once faults have begun.

class CalmBefore {
 public:
  void see(const Event& event, const ClientCodec& codec);
  // Whether most requests were refused or too late even then. A client that is not served later
  // either has shown nothing of the system: the network is too slow for it, or for the clients'
  // time limit.
  bool served_few() const { return unserved_ > 0 && unserved_ >= served_; }
  static std::string why_unjudged(std::chrono::milliseconds timeout);
  // The first question that changes nothing, asked again and again; nullptr where there was none.
  GeneratorPtr question() const;

 private:
  std::optional<Event> asked_;
  std::int64_t served_ = 0;
  std::int64_t unserved_ = 0;
};

// Watches the requests of the progress check. A built-in workload asks something that must succeed.
// A Lua script asks whatever it likes: it may stop asking, or read a key that does not exist, and
// neither is the system's fault. Cost: a few comparisons for each event of that phase.

class ProgressProbe {
 public:
  ProgressProbe(const RunPlan& plan, std::vector<NodeName> core, Time now);

  // An attempt counts only answers that arrive within `limit`.
  void begin_attempt(Time now, Duration limit);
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
