// The options of a raft_kv node: the numbers from its manifest, and those that are words.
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
  // What a read without a key and without `of` is about; `key`: it is refused.
  ReadSubject keyless_reads = ReadSubject::key;

  SessionLimits session_limits(bool answers_repeats = true) const {
    return {static_cast<std::size_t>(session_replies), static_cast<std::size_t>(session_clients),
            answers_repeats};
  }
};

// Taken by simulated_target_of in place of the general one, which knows only numbers and their
// ranges. Throws UsageError also for what contradicts each other.
RaftConfig config_from(const NodeSettings& settings, const std::vector<ConfigOption>& options,
                       std::string_view target);

}  // namespace faultrig::raft_kv
