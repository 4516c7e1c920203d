// The distinct findings of a live search: in which runs each was seen, which of them probably have
// one cause, and the plans that reproduce them (reproduction.hpp). It is not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "campaign/reproduction.hpp"
#include "reports/search_report.hpp"

namespace faultrig {

class SearchFindings {
 public:
  bool empty() const { return entries_.empty(); }

  // Takes every run that has ended, and returns the names of the findings that are new.
  std::vector<std::string> add(const Trial& trial);
  bool is_attempt(std::uint64_t seed) const { return attempts_.contains(seed); }

  // Whether some finding still lacks a small, confirmed plan.
  bool needs_attempts() const { return neediest() != nullptr; }
  // The next attempt to reproduce a finding. Requires that there is a finding.
  RunRequest next_attempt();

  // Causes come before their likely consequences, and frequent findings before rare ones.
  std::vector<HuntFinding> report(const Runner& runner) const;
  // The runs that the report names.
  std::vector<Trial> examples() const;

 private:
  struct Entry {
    Finding finding;
    Reproduction reproduction;
    std::set<std::uint64_t> runs;  // the numbers of those that showed it, without attempts
    std::size_t first_size = 0;    // the faults of the first of them
  };
  struct PendingAttempt {
    std::string name;
    std::size_t candidate = 0;
  };

  std::vector<const Entry*> ranked() const;
  const Entry* cause_of(const Entry& entry) const;
  const Entry* neediest() const;

  std::map<std::string, Entry> entries_;              // by name
  std::map<std::uint64_t, PendingAttempt> attempts_;  // by seed
  std::uint64_t runs_ = 0;                            // without attempts
};

}  // namespace faultrig
