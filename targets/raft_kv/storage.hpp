// What a node keeps on its disk: one file of records, appended to, and replaced as a whole when a
// snapshot is taken (so snapshot, term and log can never be from different moments).
//
// The payload of a record (targets/kit/record_file.hpp) is a byte that tells the kind, then its
// fields as in targets/kit/value_bytes.hpp. Kinds: state {term, vote}; snapshot {index, term,
// state}; entry {index, term, command}.
// An entry with an index that the file already has cuts the log there, so a truncation needs no
// record of its own. Source: Raft paper, Figure 2 (persistent state) and section 7.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "targets/kit/record_file.hpp"
#include "targets/raft_kv/log.hpp"

namespace faultrig::raft_kv {

inline constexpr const char* log_file_name = "raft.log";

struct Snapshot {
  Index last_index = 0;  // 0: there is none
  Term last_term = 0;
  Value state;
};

// The paper's currentTerm and votedFor.
struct HardState {
  Term term = 0;
  std::string vote;  // empty if the node has not voted in this term
  friend bool operator==(const HardState&, const HardState&) = default;
};

void append_state(std::string& out, const HardState& state);
void append_snapshot(std::string& out, const Snapshot& snapshot);
void append_entry(std::string& out, Index index, const Entry& entry);
// Returns the contents of a whole log file, as it is rewritten after a snapshot.
std::string encode_file(const HardState& state, const Snapshot& snapshot, const Log& log);

struct Recovered {
  HardState hard_state;
  Snapshot snapshot;
  Log log;
  std::optional<TornTail> torn;
};
// Receives the state in a recovered snapshot. Returns false if it is invalid.
using TakeState = std::function<bool(const Value&)>;
// Rebuilds the term, vote, snapshot and log from a log file's bytes. It stops at the first damaged
// record, or at a snapshot that `take_state` rejects, and reports the rest as torn.
Recovered recover(
    std::string_view bytes, const TakeState& take_state = [](const Value&) { return true; });
// Caches the command so that `recover` on this thread need not decode it again. Simulated nodes
// restart often and all have the same entries. The cache is emptied when it has 4096 commands.
void keep_known(const SharedCommand& command);

}  // namespace faultrig::raft_kv
