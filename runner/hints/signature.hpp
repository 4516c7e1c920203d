// Guesses which known bug a failure resembles.
//
// The signature of a run consists of observable features: which invariants were violated and under
// which circumstances, what clients saw, and which kinds of fault had taken effect before the first
// violation. The selftest records how often each planted bug showed each feature. A new failure is
// classified against those records by naive Bayes, with one pseudo-count and a uniform prior. Which
// bug is enabled is not a feature, so a real defect gets the same hints.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "experiment/simulated_run.hpp"

namespace faultrig {

// Returns the sorted, distinct features of a failing run, such as "first election-safety", "broke
// one-vote", "one-vote: restarted between the votes", "linearizable: stale read" or "after kill".
std::vector<std::string> signature_of(const JudgedRun& run);

// The features of the runs that found one planted bug.
struct SignatureRecord {
  std::string bug;
  std::uint64_t runs = 0;
  std::map<std::string, std::uint64_t> features;  // how many of the runs had each feature
  // Counts one more run that found this bug, and each of that run's features.
  void add(const std::vector<std::string>& signature);
};

// How likely it is that a failure comes from this bug.
struct Likeness {
  std::string bug;
  double share = 0;  // a probability, from 0 to 1
};

// Ranks the bugs by how well they match the signature, best first. The result is empty if no record
// has any of its features, not counting those about faults ("after kill").
std::vector<Likeness> compare(const std::vector<std::string>& signature,
                              const std::vector<SignatureRecord>& records);

// Returns hints such as "This looks like `raft-x`: ...", which end with the bug's `teaches` or else
// its summary. They name at most two bugs, each with a probability of at least a fifth.
std::vector<std::string> hint_words(const std::vector<Likeness>& likely,
                                    const TargetManifest& manifest);

// Formats the records as a target's signature file, with one line for each.
std::string to_text(const std::vector<SignatureRecord>& records);
// Parses a target's signature file, which lists the symptoms of each planted bug. Throws
// UsageError.
std::vector<SignatureRecord> read_signatures(std::string_view text, const std::string& file);

}  // namespace faultrig
