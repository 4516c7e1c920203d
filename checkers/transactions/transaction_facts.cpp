#include "checkers/transactions/transaction_facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "checkers/transactions/version_order.hpp"

namespace faultrig {

std::vector<bool> transactions_that_only_read(const TransactionHistory& history) {
  std::vector<bool> only_reads(history.size(), true);
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    for (const TransactionHistory::Access& access : history.accesses_of(i)) {
      if (access.is_write) only_reads[i] = false;
    }
  }
  return only_reads;
}

std::vector<std::uint32_t> order_of_ends(const TransactionHistory& history) {
  std::vector<std::uint32_t> transactions(history.size());
  std::iota(transactions.begin(), transactions.end(), 0U);
  std::stable_sort(transactions.begin(), transactions.end(), [&](std::uint32_t a, std::uint32_t b) {
    return history.lives[a].end < history.lives[b].end;
  });
  return transactions;
}

bool leaves_order_open(const TransactionHistory& history) {
  const VersionOrders orders(history, {});
  for (std::uint32_t key = 0; key < history.keys.size(); ++key) {
    const auto open = orders.open_of(key);
    for (const std::uint32_t version : open) {
      if (history.versions[version].writer != history.versions[open.front()].writer) return true;
    }
  }
  return false;
}

bool has_all_orders(const TransactionHistory& history) {
  return std::ranges::all_of(history.keys, [](const TransactionHistory::Key& key) {
    return key.other_reader == TransactionHistory::none;
  });
}

std::string first_complaint(const TransactionHistory& history) {
  const TransactionHistory::Complaint& first = history.complaints.front();
  const std::uint64_t more = history.complaints.size() + history.more_complaints - 1;
  return fmt::format("the transaction of process {} ({}) cannot be checked: {}{}",
                     process_name(history.operations[first.transaction]),
                     invocation_place(history.operations[first.transaction]), first.words,
                     more > 0 ? fmt::format("; and {} more like it", more) : "");
}

}  // namespace faultrig
