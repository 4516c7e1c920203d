#include "targets/raft_kv/storage.hpp"

#include <unordered_map>

#include "targets/kit/value_bytes.hpp"

namespace faultrig::raft_kv {
namespace {

enum class Kind : char { state = 1, snapshot = 2, entry = 3 };

thread_local std::unordered_map<std::string_view, SharedCommand> known_commands;  // by their bytes

// Null for bytes that are no value.
SharedCommand read_command(std::string_view bytes) {
  const auto known = known_commands.find(bytes);
  if (known != known_commands.end()) return known->second;
  ByteReader in(bytes);
  Value value = in.value();
  if (!in.is_done()) return nullptr;
  auto command = std::make_shared<const LogCommand>(std::move(value));
  if (command->bytes == bytes) keep_known(command);
  return command;
}

// -1 for one that no node writes.
std::int64_t number_in(ByteReader& in) {
  const std::uint64_t number = in.number();
  return number <= largest_number ? static_cast<std::int64_t>(number) : -1;
}

// These give false for what no node writes.
bool take_entry(Index index, Term term, std::string_view bytes, Log& log) {
  SharedCommand command = read_command(bytes);
  const bool fits = index > log.base_index() && index <= log.last_index() + 1;
  if (command == nullptr || !fits) return false;
  log.truncate_from(index);
  log.append({term, std::move(command)});
  return true;
}

bool take(std::string_view payload, const TakeState& take_state, Recovered& result) {
  if (payload.empty()) return false;
  const auto kind = static_cast<Kind>(payload.front());
  ByteReader in(payload.substr(1));
  if (kind == Kind::state) {
    HardState state{number_in(in), std::string(in.text())};
    if (!in.is_done() || state.term < result.hard_state.term) return false;
    result.hard_state = std::move(state);
    return true;
  }
  const Index index = number_in(in);
  const Term term = number_in(in);
  if (index < 1 || term < 1) return false;
  if (kind == Kind::entry) return take_entry(index, term, in.rest(), result.log);
  Snapshot snapshot{index, term, in.value()};
  if (kind != Kind::snapshot || !in.is_done() || !take_state(snapshot.state)) return false;
  result.log.reset(index, term);
  result.snapshot = std::move(snapshot);
  return true;
}

// The beginning of a record: its kind and numbers.
void append_head(std::string& out, Kind kind, std::initializer_list<std::int64_t> numbers) {
  out += static_cast<char>(kind);
  for (const std::int64_t number : numbers) append_number(out, static_cast<std::uint64_t>(number));
}

}  // namespace

void keep_known(const SharedCommand& command) {
  if (known_commands.size() >= 4096) known_commands.clear();
  known_commands.try_emplace(command->bytes, command);
}

void append_state(std::string& out, const HardState& state) {
  append_record(out, [&] {
    append_head(out, Kind::state, {state.term});
    append_text(out, state.vote);
  });
}

void append_snapshot(std::string& out, const Snapshot& snapshot) {
  append_record(out, [&] {
    append_head(out, Kind::snapshot, {snapshot.last_index, snapshot.last_term});
    append_value(out, snapshot.state);
  });
}

[[gnu::flatten, gnu::noinline]] void append_entry(std::string& out, Index index,
                                                  const Entry& entry) {
  append_record(out, [&] {
    append_head(out, Kind::entry, {index, entry.term});
    out += entry.command->bytes;
  });
}

std::string encode_file(const HardState& state, const Snapshot& snapshot, const Log& log) {
  std::string out;
  append_state(out, state);
  if (snapshot.last_index > 0) append_snapshot(out, snapshot);
  for (Index index = log.base_index() + 1; index <= log.last_index(); ++index) {
    append_entry(out, index, log.at(index));
  }
  return out;
}

Recovered recover(std::string_view bytes, const TakeState& take_state) {
  // The first start of a node: another simulation begins, whose commands are others.
  if (bytes.empty()) known_commands.clear();
  Recovered result;
  result.torn = read_records(bytes, [&](std::string_view payload) {
    return take(payload, take_state, result) ? "" : "a record that no node writes";
  });
  // A term is promised with the first entry of it as much as with its own record.
  if (result.log.last_term() > result.hard_state.term) {
    result.hard_state = {result.log.last_term(), ""};
  }
  return result;
}

}  // namespace faultrig::raft_kv
