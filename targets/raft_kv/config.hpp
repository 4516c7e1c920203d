// The options of a raft_kv node: the manifest's numeric options, plus those whose values are names.
#pragma once

#include <string>
#include <vector>

#include "harness/node/simulated_target.hpp"
#include "targets/kit/read_subject.hpp"
#include "targets/kit/sessions.hpp"
#include "targets/raft_kv/options.hpp"

namespace faultrig::raft_kv {

// How a leader makes sure that it still leads before it answers a read.
enum class ReadMode {
  readindex,  // it asks a majority each time
  lease,      // a majority has promised to elect nobody for a while
};
inline const std::vector<std::string> read_modes = {"readindex", "lease"};

struct RaftConfig : Config {
  ReadMode reads = ReadMode::readindex;
  // What a read without `key` or `of` refers to. With ReadSubject::key, such a read is rejected.
  ReadSubject keyless_reads = ReadSubject::key;

  // Returns the size limits of the cache that detects duplicate requests. Passing false for
  // `answers_repeats` (a planted bug) turns that detection off.
  SessionLimits session_limits(bool answers_repeats = true) const {
    return {static_cast<std::size_t>(session_replies), static_cast<std::size_t>(session_clients),
            answers_repeats};
  }
};

// Parses the settings. simulated_target_of uses this overload instead of the generic one, which
// handles only numbers. Throws UsageError for invalid or contradictory options.
RaftConfig config_from(const NodeSettings& settings, const std::vector<ConfigOption>& options,
                       std::string_view target);

}  // namespace faultrig::raft_kv
