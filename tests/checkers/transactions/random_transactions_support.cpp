#include "tests/checkers/transactions/random_transactions_support.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <random>

namespace faultrig::testing {

std::vector<Operation> random_transactions(const TransactionShape& shape, std::uint64_t seed) {
  std::mt19937_64 random(seed);
  const auto below = [&](int bound) {
    return static_cast<int>(random() % static_cast<std::uint64_t>(bound));
  };
  const auto happens = [&](int percent) { return percent > 0 && below(100) < percent; };
  struct Draft {
    std::vector<std::pair<int, int>> steps;  // key, and the value written; -1 for a read
  };
  std::vector<Draft> drafts(static_cast<std::size_t>(shape.transactions));
  std::map<int, std::vector<int>> order;
  int next_value = 1;
  std::map<int, std::size_t> writer_of;
  for (std::size_t number = 0; number < drafts.size(); ++number) {
    Draft& draft = drafts[number];
    const int count = 1 + below(shape.accesses);
    for (int i = 0; i < count; ++i) {
      const int key = below(shape.keys);
      const bool writes = below(2) == 0;
      draft.steps.emplace_back(key, writes ? next_value : -1);
      if (!writes) continue;
      writer_of[next_value] = number;
      order[key].push_back(next_value++);
    }
  }
  // Mostly the order of the transactions, so that not everything is broken.
  for (auto& [key, values] : order) {
    if (values.size() > 1 && below(3) == 0 && !happens(shape.snapshot_percent)) {
      std::swap(values[static_cast<std::size_t>(below(static_cast<int>(values.size())))],
                values.back());
    }
  }
  const auto shown = [&](int key, std::size_t count) {
    const std::vector<int>& values = order[key];
    if (!shape.are_lists) return count == 0 ? Value() : Value(values[count - 1]);
    Value::List list(values.begin(), values.begin() + static_cast<std::ptrdiff_t>(count));
    if (count > 1 && happens(shape.odd_read_percent / 4)) std::swap(list.front(), list.back());
    return Value(std::move(list));
  };
  // When each begins and ends, one client after the other.
  std::vector<Operation> operations(drafts.size());
  std::vector<std::size_t> free_clients(static_cast<std::size_t>(shape.clients));
  std::iota(free_clients.begin(), free_clients.end(), std::size_t{0});
  std::vector<std::size_t> in_flight;
  std::int64_t now = 0;
  auto next_process = static_cast<std::int64_t>(shape.clients);
  std::vector<std::int64_t> process_of(static_cast<std::size_t>(shape.clients));
  std::iota(process_of.begin(), process_of.end(), 0);
  std::vector<std::size_t> client_of(drafts.size());
  for (std::size_t begun = 0; begun < drafts.size() || !in_flight.empty();) {
    const bool begins =
        begun < drafts.size() && !free_clients.empty() && (in_flight.empty() || below(2) == 0);
    if (begins) {
      Operation& operation = operations[begun];
      const auto at = static_cast<std::size_t>(below(static_cast<int>(free_clients.size())));
      client_of[begun] = free_clients[at];
      free_clients.erase(free_clients.begin() + static_cast<std::ptrdiff_t>(at));
      operation.f = "txn";
      operation.process = process_of[client_of[begun]];
      operation.invoked_at = now++;
      in_flight.push_back(begun++);
      continue;
    }
    const auto at = static_cast<std::size_t>(below(static_cast<int>(in_flight.size())));
    const std::size_t ended = in_flight[at];
    in_flight.erase(in_flight.begin() + static_cast<std::ptrdiff_t>(at));
    Operation& operation = operations[ended];
    const int chance = below(100);
    operation.outcome = chance < shape.unknown_percent                          ? Outcome::info
                        : chance < shape.unknown_percent + shape.failed_percent ? Outcome::fail
                                                                                : Outcome::ok;
    if (operation.outcome == Outcome::info) {
      process_of[client_of[ended]] = next_process++;
      ++now;
    } else {
      operation.completed_at = now++;
    }
    free_clients.push_back(client_of[ended]);
  }
  for (std::size_t i = 0; i < drafts.size(); ++i) {
    Value::List asked, told;
    std::map<int, std::size_t> own;
    const bool has_snapshot = happens(shape.snapshot_percent);
    const int visible = has_snapshot ? below(1 << i) : 0;  // a bit for each earlier transaction
    for (const auto& [key, value] : drafts[i].steps) {
      const std::vector<int>& values = order[key];
      if (value >= 0) {
        own[key] = static_cast<std::size_t>(std::find(values.begin(), values.end(), value) -
                                            values.begin()) +
                   1;
        asked.push_back(Value::list({shape.are_lists ? "append" : "w", key, value}));
        told.push_back(asked.back());
        continue;
      }
      // Near the end of what was written by then, as a database would show it.
      const auto most = static_cast<int>(values.size());
      std::size_t count = values.size();
      if (own.contains(key) && !happens(shape.odd_read_percent)) {
        count = own[key];
      } else if (has_snapshot) {
        while (count > 0 && (visible >> writer_of[values[count - 1]] & 1) == 0) --count;
      } else {
        count = static_cast<std::size_t>(below(most + 1));
      }
      asked.push_back(Value::list({"r", key, Value()}));
      told.push_back(Value::list({"r", key, shown(key, count)}));
    }
    operations[i].input = Value(std::move(asked));
    if (operations[i].outcome == Outcome::ok) operations[i].output = Value(std::move(told));
  }
  return operations;
}

}  // namespace faultrig::testing
