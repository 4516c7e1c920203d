// The requests and responses before the first fault was injected: the measure of what a system does
// when nothing is broken.
//
// Cost: a comparison an event, and none that counts once faults have begun.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "checkers/history/event.hpp"
#include "harness/client.hpp"
#include "harness/generators/generator.hpp"

namespace faultrig {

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

}  // namespace faultrig
