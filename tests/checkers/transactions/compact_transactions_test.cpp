// Transactions that are built from a compact history against those built from its operations.
#include "checkers/transactions/compact_transactions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <array>
#include <random>
#include <string>
#include <vector>

#include "checkers/history/compact/compact_reader.hpp"

namespace faultrig {
namespace {

// Writes overlapping transactions in EDN. A few of them repeat a value or read a wrong one.
class OverlappingTransactions {
 public:
  explicit OverlappingTransactions(unsigned seed) : rng_(seed) {}

  std::string text() {
    std::string lines;
    for (unsigned events = 4 + below(30); events > 0; --events) {
      Client& client = clients_[below(3)];
      lines += client.steps.empty() ? invoke(client) : complete(client);
    }
    return lines;
  }

 private:
  struct Step {
    unsigned key;
    int written;  // 0 for a read
  };
  struct Client {
    int process;
    std::vector<Step> steps = {};
  };

  unsigned below(unsigned bound) { return static_cast<unsigned>(rng_() % bound); }

  std::string invoke(Client& client) {
    for (unsigned count = 1 + below(4); count > 0; --count) {
      client.steps.push_back({below(3), below(2) == 0 ? 0 : below(60) == 0 ? 1 : ++last_value_});
    }
    return event(client, "invoke");
  }

  std::string complete(Client& client) {
    const std::string type = std::array{"ok", "ok", "ok", "ok", "fail", "info"}[below(6)];
    std::string line = event(client, type);
    client = {client.process + (type == "info" ? 3 : 0)};
    return line;
  }

  std::string read(unsigned key) {
    std::vector<int> seen = written_[key];
    if (below(4) == 0) seen.resize(below(static_cast<unsigned>(seen.size()) + 1));
    if (below(30) == 0) seen.push_back(static_cast<int>(below(20)));
    if (seen.empty()) return starts_as_zero_ ? (are_lists_ ? "[]" : "0") : "nil";
    return are_lists_ ? fmt::format("[{}]", fmt::join(seen, " ")) : std::to_string(seen.back());
  }

  std::string event(const Client& client, const std::string& type) {
    constexpr std::array<const char*, 3> keys = {"7", ":x", "12345678901"};
    std::string steps;
    for (const auto& [key, written] : client.steps) {
      if (written == 0) {
        steps += fmt::format("[:r {} {}]", keys[key], type == "ok" ? read(key) : "nil");
        continue;
      }
      steps += fmt::format("[:{} {} {}]", are_lists_ ? "append" : "w", keys[key], written);
      if (type == "ok" || (type != "invoke" && below(3) == 0)) written_[key].push_back(written);
    }
    return fmt::format("{{:type :{}, :f :txn, :process {}, :value [{}]}}\n", type, client.process,
                       steps);
  }

  std::mt19937 rng_;
  const bool are_lists_ = below(2) == 0;
  const bool starts_as_zero_ = below(3) == 0;
  std::array<Client, 3> clients_ = {{{0}, {1}, {2}}};
  std::array<std::vector<int>, 3> written_;
  int last_value_ = 0;
};

std::string all_numbers_of(const TransactionHistory& history) {
  std::string text = fmt::format(
      "kind {} real time {} begins {} order {} committed {} complaints {} open {} start {}\n",
      static_cast<int>(history.kind), history.has_real_time, history.accesses_begin, history.order,
      std::vector<int>(history.is_committed.begin(), history.is_committed.end()),
      history.complaints.size(), history.open_reads.size(),
      history.start == nullptr ? "none" : history.start->to_string());
  for (const auto& life : history.intervals) {
    text += fmt::format("life {} {} {} {}\n", life.process, life.begin, life.end,
                        to_string(life.outcome));
  }
  for (const auto& access : history.accesses) {
    text += fmt::format("access {} {} {} {}\n", access.key, access.version, access.length,
                        access.is_write);
  }
  for (const auto& version : history.versions) {
    text += fmt::format("version {} {} {} {} {} {}\n", version.value->to_string(), version.key,
                        version.writer, version.position, version.is_last, version.is_ambiguous);
  }
  for (const auto& key : history.keys) {
    text += fmt::format("key {} {} {} {} {}\n", key.name->to_string(), key.order_begin,
                        key.order_end, key.longest_reader, key.other_reader);
  }
  return text;
}

// Whether the compact history was enough.
bool compare_transactions(const std::string& text, HistoryFormat format) {
  const auto compact = read_compact(source_of_text(text), format, "history", Keyed::find_out);
  if (!compact || !has_only_plain_transactions(*compact)) {
    ADD_FAILURE() << "not plain: " << text;
    return false;
  }
  const auto transactions = compact_transactions(*compact);
  if (transactions == nullptr) return false;
  ReadOptions options;
  options.tries_fast_path = false;
  const AnyHistory read = read_any_history(text, "history", options);
  const Value nil;
  EXPECT_EQ(
      all_numbers_of(transactions->history),
      all_numbers_of(transaction_history(read.history.operations(), nil, true, read.has_real_time)))
      << text;
  return true;
}

TEST(CompactTransactions, are_declined_or_equal_those_of_the_operations) {
  int accepted = 0, declined = 0;
  for (unsigned seed = 0; seed < 1500 && !HasFailure(); ++seed) {
    const std::string text = OverlappingTransactions(seed).text();
    ++(compare_transactions(text, HistoryFormat::edn) ? accepted : declined);
  }
  EXPECT_GT(accepted, 1000);
  EXPECT_GT(declined, 100);
}

TEST(CompactTransactions, of_sessions_equal_those_of_the_operations) {
  EXPECT_TRUE(compare_transactions(
      "w(1,5,1,1)\nr(2,0,1,1)\nw(2,7,0,-1)\nr(2,9,0,-1)\nr(1,5,0,2)\nw(3,0,1,1)\nr(3,0,0,2)\n",
      HistoryFormat::sessions));
}

TEST(CompactTransactions, leave_two_spellings_of_one_key_to_the_operations) {
  EXPECT_FALSE(
      compare_transactions("{:type :invoke, :f :txn, :process 0, :value [[:w 7 1] [:w \"7\" 2]]}\n",
                           HistoryFormat::edn));
}

}  // namespace
}  // namespace faultrig
