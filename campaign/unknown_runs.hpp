// Counts the unknown runs of a campaign by their cause, and keeps one reason for each to show.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "checkers/why_unknown.hpp"

namespace faultrig {

class UnknownRuns {
 public:
  void add(const WhyUnknown& why, const std::string& reason, std::uint64_t runs = 1);
  bool empty() const { return groups_.empty(); }
  // The number of runs with each cause, under the reason of the first. "like this: " precedes it if
  // the others have different figures.
  std::map<std::string, std::uint64_t> counts() const;

 private:
  struct Group {
    std::string first_reason;
    bool reasons_differ = false;
    std::uint64_t runs = 0;
  };
  std::map<WhyUnknown, Group> groups_;
};

}  // namespace faultrig
