// The distinct findings of a live search: in which runs each was seen, which of them probably have
// one cause, and the plans that reproduce them. It is not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/random.hpp"
#include "reports/search_report.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// Looks for a small plan that reproduces one finding of a live search, and measures how often it
// does.
//
// A live run may show a bug one time in twenty, so a run that does not show it proves little, and
// delta debugging (shrink.hpp) stops early. This class learns only from the runs that do show it.
// The first candidate has no faults. Each later one has a few random faults of such a run, mostly
// those just before the failure. A candidate is confirmed once it has shown the finding a second
// time. Attempts are independent, so any number can run in parallel. For a liveness finding, a new
// candidate gets a short wait, and only the runs that confirm it get the full one.
class Reproduction {
 public:
  struct Candidate {
    RunPlan plan;
    std::optional<Trial> example = {};   // its first run that showed the finding
    std::optional<Time> failed_at = {};  // when it showed in that run, if that is known
    // How many runs after that one were started, have ended, and have shown the finding.
    std::uint64_t started = 0, attempts = 0, hits = 0;
  };
  struct Attempt {
    std::size_t candidate = 0;
    RunPlan plan;
  };

  Reproduction(Finding finding, const Trial& first);

  // Adds another run that has shown the finding, with a different plan.
  void add_example(const Trial& trial);
  // Returns the next plan to try. Pass its run to `learn`.
  Attempt next(Random random);
  // Records whether a run of this candidate's plan showed the finding. The first run that does
  // becomes the candidate's example, and later ones confirm it.
  void learn(std::size_t candidate, const Trial& trial);

  // The confirmed candidate with the fewest faults; if none is confirmed, the smallest example.
  const Candidate& best() const { return candidates_[best_index()]; }
  std::uint64_t runs() const { return runs_; }  // how many attempts were started
  // Whether more runs are unlikely to improve the best plan.
  bool is_done() const;

 private:
  std::size_t best_index() const;
  // Returns the number of faults in the candidate's example, or SIZE_MAX if that run was cancelled.
  std::size_t size_of(std::size_t candidate) const;
  // Returns an unconfirmed candidate to run again, preferring few faults and few attempts. Returns
  // nothing if all that rank before the best confirmed one have used up their attempts.
  std::optional<std::size_t> next_to_confirm() const;
  // Counts and returns another attempt with the candidate's plan, with the full wait for liveness.
  Attempt repeat(std::size_t candidate);
  RunPlan plan_without_faults(const Candidate& candidate) const;
  // Returns a plan that scripts a random few of the faults that preceded the example's failure.
  RunPlan smaller_plan(const Candidate& candidate, Random& random) const;

  Finding finding_;
  std::vector<Candidate> candidates_;
  std::vector<std::size_t> shown_;  // the candidates that have an example, fewest faults first
  std::uint64_t runs_ = 0;
  std::uint64_t failed_in_a_row_ = 0;  // new candidates that did not show the finding
};

class SearchFindings {
 public:
  bool empty() const { return entries_.empty(); }
  bool contains(const std::string& name) const { return entries_.contains(name); }

  // Records a finished run, and returns the names of the findings that are new.
  std::vector<std::string> add(const Trial& trial);
  // Records those findings of a control run that no other run has shown, and returns their names.
  std::vector<std::string> add_control(const Trial& trial);
  // Returns whether the run with this seed came from `next_attempt`.
  bool is_attempt(std::uint64_t seed) const { return attempts_.contains(seed); }

  // Whether some finding still lacks a small, confirmed plan.
  bool needs_attempts() const { return neediest() != nullptr; }
  // Returns the next attempt to reproduce a finding. Requires that there is a finding.
  RunRequest next_attempt();

  // Returns the findings, with causes before their likely consequences and frequent before rare
  // ones.
  std::vector<SearchFinding> report(const Runner& runner) const;
  // The runs that the report names.
  std::vector<Trial> examples() const;

 private:
  struct Entry {
    Finding finding;
    Reproduction reproduction;
    std::set<std::uint64_t> runs;  // the numbers of the exploring runs that showed it
    std::size_t first_size = 0;    // the number of faults in the first of them
  };
  struct PendingAttempt {
    std::string name;
    std::size_t candidate = 0;
  };

  // Returns the entries in the order of `report`.
  std::vector<const Entry*> ranked() const;
  // Returns the finding that is probably the root cause of this one, or nullptr.
  const Entry* cause_of(const Entry& entry) const;
  // Returns the finding that most needs another attempt, or nullptr if none does.
  const Entry* neediest() const;

  std::map<std::string, Entry> entries_;              // by name
  std::map<std::uint64_t, PendingAttempt> attempts_;  // by seed
  std::uint64_t runs_ = 0;                            // not counting attempts to reproduce
};

}  // namespace faultrig
