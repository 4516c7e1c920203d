// How long transactions take to check, and how that grows: histories of 10^4 ... 10^6 transactions
// of 20 clients, one to four reads and writes each on ten live keys, as simulated databases give
// them: strictly serializable; on snapshots of which two cannot write one key; on snapshots that
// only keep causality; or with reads that are committed and no more.
//
// `arrays` is the time to reduce a history to arrays, `judged` that until the verdict on one level,
// the first included; reading a file comes before both. The exponent is that of the power of the
// length that fits best. The peak of memory is that of the process, with the history in it.
//
//   bench_transactions [most transactions] [only this title]
#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bench/growth.hpp"
#include "checkers/transactions/isolation_checker.hpp"
#include "harness/random.hpp"

namespace faultrig {
namespace {

// What a read sees.
enum class Sight {
  newest,    // and a transaction is executed at once
  snapshot,  // of its beginning; who writes over something newer is refused
  causes,    // some snapshot, not before what its client saw; nobody is refused
  committed  // each read another moment
};

struct DatabaseShape {
  bool has_lists = true;
  Sight sight = Sight::newest;
  std::size_t clients = 20;
  std::int64_t keys = 10;  // live at a time
  std::int64_t writes_per_key = 32;
};

// Clients begin, commit and learn of it one at a time, in an order drawn at random.
class DatabaseRun {
 public:
  explicit DatabaseRun(const DatabaseShape& shape)
      : shape_(shape), random_(11), clients_(shape.clients) {
    for (std::int64_t key = 0; key < shape.keys; ++key) live_.emplace_back(next_key_++, 0);
  }

  std::vector<Operation> make(std::size_t transactions) {
    while (operations_.size() < transactions) step(random_.below(clients_.size()));
    for (std::size_t client = 0; client < clients_.size(); ++client) {
      while (clients_[client].phase != Phase::idle) step(client);
    }
    return std::move(operations_);
  }

 private:
  enum class Phase { idle, begun, committed };
  struct Access {
    bool is_write;
    std::int64_t key;
    std::int64_t value;
  };
  struct Client {
    Phase phase = Phase::idle;
    std::size_t operation = 0;
    std::int64_t snapshot = 0;
    std::int64_t seen = 0;  // so many commits, at least
    std::vector<Access> accesses;
    bool has_failed = false;
  };
  struct Stored {
    std::int64_t committed;  // when
    Value value;
  };

  void step(std::size_t number) {
    Client& client = clients_[number];
    switch (client.phase) {
      case Phase::idle:
        return begin(client, static_cast<ProcessId>(number));
      case Phase::begun:
        return commit(client);
      case Phase::committed:
        operations_[client.operation].outcome = client.has_failed ? Outcome::fail : Outcome::ok;
        operations_[client.operation].completed_at = event_++;
        client.phase = Phase::idle;
    }
  }

  void begin(Client& client, ProcessId process) {
    client = {Phase::begun, operations_.size(), commits_, client.seen, {}, false};
    Value::List asked;
    for (auto left = 1 + random_.below(4); left > 0; --left) {
      auto& [key, writes] = live_[random_.below(live_.size())];
      const bool is_write = random_.below(2) == 0;
      client.accesses.push_back({is_write, key, is_write ? ++writes : 0});
      asked.push_back(Value::list({is_write ? (shape_.has_lists ? "append" : "w") : "r", key,
                                   is_write ? Value(writes) : Value()}));
      if (writes >= shape_.writes_per_key) {
        key = next_key_++;
        writes = 0;
      }
    }
    Operation operation;
    operation.f = "txn";
    operation.process = process;
    operation.invoked_at = event_++;
    operation.input = Value(std::move(asked));
    operations_.push_back(std::move(operation));
  }

  void commit(Client& client) {
    client.phase = Phase::committed;
    std::int64_t snapshot = shape_.sight == Sight::snapshot ? client.snapshot : commits_;
    const auto some = [&](std::int64_t from) {
      return from + static_cast<std::int64_t>(
                        random_.below(static_cast<std::uint64_t>(commits_ - from) + 1));
    };
    if (shape_.sight == Sight::causes) snapshot = some(std::max(client.seen, commits_ - 20));
    std::map<std::int64_t, Value> own;
    Value::List told;
    for (const Access& access : client.accesses) {
      const std::vector<Stored>& versions = stored_[access.key];
      if (shape_.sight == Sight::committed) snapshot = some(client.snapshot);
      if (shape_.sight == Sight::snapshot && access.is_write && !versions.empty() &&
          versions.back().committed > snapshot) {
        client.has_failed = true;
        return;
      }
      Value& value = own.try_emplace(access.key, value_at(versions, snapshot)).first->second;
      if (access.is_write) value = written(value, access.value);
      told.push_back(Value::list({access.is_write ? (shape_.has_lists ? "append" : "w") : "r",
                                  access.key, access.is_write ? Value(access.value) : value}));
    }
    client.seen = ++commits_;
    for (const Access& access : client.accesses) {
      if (!access.is_write) continue;
      std::vector<Stored>& versions = stored_[access.key];
      versions.push_back({commits_, own[access.key]});
      forget_old(versions);
    }
    operations_[client.operation].output = Value(std::move(told));
  }

  // What no snapshot can show any more, so that memory holds the history and little else.
  void forget_old(std::vector<Stored>& versions) const {
    std::int64_t oldest = commits_ - 20;
    for (const Client& client : clients_) {
      if (client.phase == Phase::begun) oldest = std::min(oldest, client.snapshot);
    }
    std::size_t shown = versions.size() - 1;
    while (shown > 0 && versions[shown].committed > oldest) --shown;
    versions.erase(versions.begin(), versions.begin() + static_cast<std::ptrdiff_t>(shown));
  }

  Value written(const Value& before, std::int64_t value) const {
    if (!shape_.has_lists) return Value(value);
    Value::List list = before.is_list() ? before.as_list() : Value::List();
    list.emplace_back(value);
    return Value(std::move(list));
  }

  static Value value_at(const std::vector<Stored>& versions, std::int64_t snapshot) {
    for (std::size_t i = versions.size(); i-- > 0;) {
      if (versions[i].committed <= snapshot) return versions[i].value;
    }
    return {};
  }

  DatabaseShape shape_;
  Random random_;
  std::vector<Client> clients_;
  std::vector<std::pair<std::int64_t, std::int64_t>> live_;  // a key, and how often it was written
  std::int64_t next_key_ = 0;
  std::map<std::int64_t, std::vector<Stored>> stored_;
  std::vector<Operation> operations_;
  std::int64_t commits_ = 0;
  std::int64_t event_ = 0;
};

double milliseconds_since(std::clock_t begin) {
  return 1000.0 * static_cast<double>(std::clock() - begin) / CLOCKS_PER_SEC;
}

long peak_megabytes() {
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  return usage.ru_maxrss / 1024;
}

void measure(std::string_view title, const DatabaseShape& shape, IsolationLevel level,
             std::size_t most) {
  fmt::print("{}: {}\n{:>14} {:>12} {:>12} {:>10}\n", title, to_string(level), "transactions",
             "arrays, ms", "judged, ms", "peak, MB");
  std::vector<GrowthPoint> points;
  for (std::size_t length = 10'000; length <= most; length *= 10) {
    const std::vector<Operation> operations = DatabaseRun(shape).make(length);
    const std::clock_t begin = std::clock();
    const TransactionHistory history = transaction_history(operations, {});
    const double reduced = milliseconds_since(begin);
    const IsolationResult answer = check_isolation(history, {}, {}, level);
    const double judged = milliseconds_since(begin);
    points.push_back({static_cast<double>(length), judged});
    fmt::print("{:>14} {:>12.1f} {:>12.1f} {:>10}  {}\n", length, reduced, judged, peak_megabytes(),
               to_string(answer[level]));
    std::fflush(stdout);
  }
  if (points.size() > 1) fmt::print("grows with the power {:.2f}\n", exponent_of(points));
  fmt::print("\n");
}

struct Measured {
  std::string_view title;
  DatabaseShape shape;
  IsolationLevel level;
  std::size_t most;
};

}  // namespace
}  // namespace faultrig

int main(int argc, char** argv) {
  using namespace faultrig;
  const std::size_t most = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 1'000'000;
  const std::string_view only = argc > 2 ? argv[2] : "";
  using enum IsolationLevel;
  const Measured all[] = {
      {"registers", {.has_lists = false}, strict_serializable, most},
      {"lists", {}, strict_serializable, most},
      {"registers read one by one",
       {.has_lists = false, .sight = Sight::committed},
       read_committed,
       most},
      {"registers on causal snapshots",
       {.has_lists = false, .sight = Sight::causes},
       read_atomic,
       most},
      {"registers on causal snapshots", {.has_lists = false, .sight = Sight::causes}, causal, most},
      {"registers on snapshots",
       {.has_lists = false, .sight = Sight::snapshot},
       snapshot_isolation,
       std::min<std::size_t>(most, 100'000)},
      {"lists on snapshots",
       {.sight = Sight::snapshot},
       snapshot_isolation,
       std::min<std::size_t>(most, 100'000)},
  };
  for (const Measured& one : all) {
    if (only.empty() || one.title == only) measure(one.title, one.shape, one.level, one.most);
  }
}
