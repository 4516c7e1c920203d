#include "checkers/transactions/excerpts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checkers/transactions/access_text.hpp"

namespace faultrig {

bool begins_in_the_middle(std::span<const Operation> operations) {
  constexpr std::int64_t max_events_before = 20;
  std::int64_t first = Operation::never;
  std::set<ProcessId> clients;
  for (const Operation& operation : operations) {
    if (!operation.origin || operation.origin->counts != Origin::Counts::events) return false;
    for (const std::int64_t index : {operation.invoked_in_file, operation.completed_in_file}) {
      if (index >= 0) first = std::min(first, index);
    }
    if (first <= max_events_before) return false;
    clients.insert(operation.process);
  }
  // A file may leave out the invocations, of which each client has one at first.
  return first != Operation::never && first > max_events_before + std::ssize(clients);
}

void excuse_missing_writers(TransactionHistory& history) {
  constexpr std::uint32_t nobody = TransactionHistory::none;
  history.has_unknown_writes = true;
  const auto lacks_writer = [&](std::uint32_t version) {
    return version < TransactionHistory::initial && history.versions[version].writer == nobody &&
           !history.versions[version].is_ambiguous;
  };
  const auto excuse = [&](std::uint32_t reader, std::uint32_t version) {
    const TransactionHistory::Version& read = history.versions[version];
    history.complain(
        reader, fmt::format("it read {} from key {}, and the file is an excerpt that "
                            "does not show the writer",
                            shown_value(*read.value), shown_value(*history.keys[read.key].name)));
  };
  for (std::uint32_t reader = 0; reader < history.size(); ++reader) {
    for (const TransactionHistory::Access& access : history.accesses_of(reader)) {
      if (!access.is_write && lacks_writer(access.version)) excuse(reader, access.version);
    }
  }
  if (!history.complaints.empty()) return;
  const auto element = std::ranges::find_if(history.order, lacks_writer);
  if (element == history.order.end()) return;
  excuse(history.keys[history.versions[*element].key].longest_reader, *element);
}

}  // namespace faultrig
