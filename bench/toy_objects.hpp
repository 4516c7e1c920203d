// Sequential objects, and a generator of concurrent histories on them, for the benchmark of
// collections. Clients always have an operation in flight, and each takes effect at a random
// instant of its interval. Arguments are drawn from three values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/history.hpp"
#include "harness/random.hpp"

namespace faultrig {

struct ToyShape {
  std::size_t operations = 0;
  std::size_t clients = 0;
  bool has_unknown = false;  // 1% of the operations have an unknown outcome
  bool is_wrong = false;     // the history is not linearizable
};

// A sequential object. invent() draws a random invocation, and happen() applies it and sets its
// result.
class Toy {
 public:
  virtual ~Toy() = default;
  virtual Operation invent(Random& random) = 0;
  virtual void happen(Operation& operation) = 0;
  // Returns an operation after which the result from lie() is impossible, whatever else happens.
  virtual Operation mark() = 0;
  // Turns the operation into one with an impossible answer.
  virtual void lie(Operation& operation) = 0;
  // Returns how many calls of lie() ensure a violation, given the number of unknown outcomes.
  virtual std::size_t lies_needed(std::size_t) const { return 1; }
};

inline Operation call(std::string f, Value input = {}) {
  Operation operation;
  operation.f = std::move(f);
  operation.input = std::move(input);
  return operation;
}

inline Value one_of_three(Random& random) {
  return Value(static_cast<std::int64_t>(random.below(3)));
}

// A value that nobody else uses.
const Value marker(9);

class Collection final : public Toy {
 public:
  enum class Takes { first, last, any };
  Collection(std::string put, std::string take, Takes takes)
      : put_(std::move(put)), take_(std::move(take)), takes_(takes) {}

  Operation invent(Random& random) override {
    const bool puts = random.chance({items_.size() < 8 ? 6U : 4U, 10});
    any_ = random.below(1'000'000);
    return puts ? call(put_, one_of_three(random)) : call(take_);
  }
  void happen(Operation& operation) override {
    if (operation.f == put_) return items_.push_back(operation.input);
    if (items_.empty()) return;
    const std::size_t at = takes_ == Takes::first  ? 0
                           : takes_ == Takes::last ? items_.size() - 1
                                                   : any_ % items_.size();
    operation.output = items_[at];
    items_.erase(items_.begin() + static_cast<std::ptrdiff_t>(at));
  }
  Operation mark() override { return call(put_, marker); }
  std::size_t lies_needed(std::size_t) const override { return 2; }
  void lie(Operation& operation) override {
    operation = call(take_);
    operation.output = marker;
  }

 private:
  std::string put_, take_;
  Takes takes_;
  std::vector<Value> items_;
  std::uint64_t any_ = 0;
};

class Set final : public Toy {
 public:
  explicit Set(bool is_read_whole) : is_read_whole_(is_read_whole) {}
  Operation invent(Random& random) override {
    const std::uint64_t kind = random.below(10);
    if (kind < 3) return call("add", one_of_three(random));
    if (kind < 5) return call("remove", one_of_three(random));
    return is_read_whole_ ? call("read") : call("contains", one_of_three(random));
  }
  void happen(Operation& operation) override {
    const auto at = std::ranges::find(items_, operation.input);
    const bool is_there = at != items_.end();
    if (operation.f == "add" && !is_there) items_.push_back(operation.input);
    if (operation.f == "remove" && is_there) items_.erase(at);
    if (operation.f == "contains") operation.output = Value(is_there);
    if (operation.f == "read") operation.output = Value(items_);
  }
  Operation mark() override { return call("add", marker); }
  void lie(Operation& operation) override {
    operation = is_read_whole_ ? call("read") : call("contains", marker);
    std::vector<Value> others = items_;
    std::erase(others, marker);
    operation.output = is_read_whole_ ? Value(others) : Value(false);
  }

 private:
  bool is_read_whole_;
  std::vector<Value> items_;
};

class Counter final : public Toy {
 public:
  Operation invent(Random& random) override {
    if (random.chance({4, 10})) return call("read");
    const auto amount = static_cast<std::int64_t>(1 + random.below(3));
    return call("add", Value(random.chance({1, 2}) ? amount : -amount));
  }
  void happen(Operation& operation) override {
    if (operation.f == "add") sum_ += operation.input.as_integer();
    if (operation.f == "read") operation.output = Value(sum_);
  }
  Operation mark() override { return call("add", Value(much)); }
  void lie(Operation& operation) override {
    operation = call("read");
    operation.output = Value(sum_ - much);
  }

 private:
  static constexpr std::int64_t much = 1'000'000;
  std::int64_t sum_ = 0;
};

class Bank final : public Toy {
 public:
  Operation invent(Random& random) override {
    if (random.chance({4, 10})) return call("read");
    const std::uint64_t from = random.below(5), to = (from + 1 + random.below(4)) % 5;
    return transfer(static_cast<std::int64_t>(from), static_cast<std::int64_t>(to),
                    static_cast<std::int64_t>(1 + random.below(3)));
  }
  void happen(Operation& operation) override {
    if (operation.f == "read") {
      operation.output = Value(Value::List(balances_.begin(), balances_.end()));
      return;
    }
    const auto at = [&](std::string_view name) {
      return static_cast<std::size_t>(operation.input.find(name)->as_integer());
    };
    const std::int64_t amount = operation.input.find("amount")->as_integer();
    balances_[at("from")] -= amount;
    balances_[at("to")] += amount;
  }
  Operation mark() override { return transfer(0, 5, 1); }
  void lie(Operation& operation) override {
    operation = call("read");
    std::vector<std::int64_t> before = balances_;
    --before[5];
    ++before[0];
    operation.output = Value(Value::List(before.begin(), before.end()));
  }

 private:
  static Operation transfer(std::int64_t from, std::int64_t to, std::int64_t amount) {
    return call("transfer", Value::map({{"from", from}, {"to", to}, {"amount", amount}}));
  }
  std::vector<std::int64_t> balances_{10, 10, 10, 10, 10, 0};
};

// Registers that start as nil, and never are again once they were written.
class Registers final : public Toy {
 public:
  explicit Registers(bool has_transactions) : has_transactions_(has_transactions) {}
  Operation invent(Random& random) override {
    if (!has_transactions_) {
      const std::uint64_t kind = random.below(4);
      if (kind < 2) return call("get");
      return call(kind == 2 ? "put" : "append", Value(std::string(1, "abc"[random.below(3)])));
    }
    Value::List request;
    const std::uint64_t first = random.below(4), length = 1 + random.below(3);
    for (std::uint64_t i = 0; i < length; ++i) {
      const Value key(static_cast<std::int64_t>((first + i) % 4));
      const bool reads = random.chance({1, 2});
      request.push_back(reads ? Value::list({"r", key, Value()})
                              : Value::list({"w", key, one_of_three(random)}));
    }
    return call("txn", Value(std::move(request)));
  }
  void happen(Operation& operation) override {
    if (operation.f == "get") operation.output = held_[0];
    if (operation.f == "put") held_[0] = operation.input;
    if (operation.f == "append") {
      const std::string before = held_[0].is_nil() ? "" : held_[0].as_string();
      held_[0] = Value(before + operation.input.as_string());
    }
    if (operation.f != "txn") return;
    Value::List answer;
    for (const Value& asked : operation.input.as_list()) {
      const Value::List& parts = asked.as_list();
      Value& held = held_[static_cast<std::size_t>(parts[1].as_integer())];
      if (parts[0] == Value("w")) held = parts[2];
      answer.push_back(Value::list({parts[0], parts[1], held}));
    }
    operation.output = Value(std::move(answer));
  }
  Operation mark() override {
    if (!has_transactions_) return call("put", Value("a"));
    return call("txn", Value::list({Value::list({"w", 0, 0})}));
  }
  void lie(Operation& operation) override {
    operation = call("get");
    if (!has_transactions_) return;
    const Value read = Value::list({Value::list({"r", 0, Value()})});
    operation = call("txn", read);
    operation.output = read;
  }

 private:
  bool has_transactions_;
  std::vector<Value> held_ = std::vector<Value>(4);
};

class Lock final : public Toy {
 public:
  Operation invent(Random& random) override {
    return call(is_marked_ || random.chance({1, 2}) ? "acquire" : "release");
  }
  void happen(Operation& operation) override {
    const bool acquires = operation.f == "acquire";
    if (acquires == is_held_) {
      operation.outcome = Outcome::fail;
    } else {
      is_held_ = acquires;
    }
  }
  // From then on nobody releases it.
  Operation mark() override {
    is_marked_ = true;
    return call("acquire");
  }
  void lie(Operation& operation) override { operation = call("acquire"); }
  std::size_t lies_needed(std::size_t unknown) const override { return unknown + 2; }

 private:
  bool is_held_ = false;
  bool is_marked_ = false;
};

class List final : public Toy {
 public:
  Operation invent(Random& random) override {
    return random.chance({1, 2}) ? call("append", one_of_three(random)) : call("read");
  }
  void happen(Operation& operation) override {
    if (operation.f == "append") items_.push_back(operation.input);
    if (operation.f == "read") operation.output = Value(items_);
  }
  Operation mark() override { return call("append", marker); }
  void lie(Operation& operation) override {
    operation = call("read");
    std::vector<Value> others = items_;
    std::erase(others, marker);
    operation.output = Value(std::move(others));
  }

 private:
  std::vector<Value> items_;
};

class HistoryMaker {
 public:
  HistoryMaker(Toy& toy, const ToyShape& shape, std::uint64_t seed)
      : toy_(toy), shape_(shape), random_(seed), clients_(shape.clients) {}

  History make() {
    std::size_t busy = 0;
    while (operations_.size() < shape_.operations || busy > 0) {
      Client& client = clients_[random_.below(clients_.size())];
      if (!client.operation) {
        if (operations_.size() == shape_.operations) continue;
        start(client);
        ++busy;
      } else if (!client.has_happened) {
        take_effect(client);
      } else {
        end(client);
        --busy;
      }
    }
    return history_of(operations_);
  }

 private:
  struct Client {
    std::optional<std::size_t> operation;
    bool has_happened = false;
    bool lies = false;
    ProcessId process = -1;
  };

  void start(Client& client) {
    const bool marks = shape_.is_wrong && operations_.size() == shape_.operations * 3 / 4;
    client.lies = is_marked_ && operations_.size() > shape_.operations * 7 / 8 &&
                  lies_ < toy_.lies_needed(unknown_);
    lies_ += client.lies ? 1 : 0;
    Operation operation = marks ? toy_.mark() : toy_.invent(random_);
    const bool is_special = marks || client.lies;
    if (marks) marked_ = operations_.size();
    const bool is_unknown = shape_.has_unknown && !is_special && random_.chance({1, 100});
    unknown_ += is_unknown ? 1 : 0;
    operation.outcome = is_unknown ? Outcome::info : Outcome::ok;
    if (client.process < 0) client.process = next_process_++;
    operation.process = client.process;
    operation.invoked_at = index_++;
    client.operation = operations_.size();
    client.has_happened = false;
    operations_.push_back(std::move(operation));
  }

  void take_effect(Client& client) {
    client.has_happened = true;
    Operation& operation = operations_[*client.operation];
    if (client.lies) {
      const auto [process, invoked_at] = std::pair(operation.process, operation.invoked_at);
      toy_.lie(operation);
      operation.process = process;
      operation.invoked_at = invoked_at;
      operation.outcome = Outcome::ok;
    } else if (operation.outcome == Outcome::ok || random_.chance({1, 2})) {
      toy_.happen(operation);
    }
  }

  void end(Client& client) {
    Operation& operation = operations_[*client.operation];
    if (operation.outcome != Outcome::ok) operation.output = Value();
    if (operation.outcome == Outcome::info) {
      client.process = -1;
    } else {
      operation.completed_at = index_++;
    }
    is_marked_ = is_marked_ || client.operation == marked_;
    client.operation.reset();
  }

  Toy& toy_;
  ToyShape shape_;
  Random random_;
  std::vector<Client> clients_;
  std::vector<Operation> operations_;
  std::optional<std::size_t> marked_;
  bool is_marked_ = false;  // the operation from mark() has completed
  std::size_t lies_ = 0;
  std::size_t unknown_ = 0;
  std::int64_t index_ = 0;
  ProcessId next_process_ = 0;
};

struct Object {
  std::string_view name;
  std::string_view model;
  std::function<std::unique_ptr<Toy>()> make;
  Value initial = {};
};

template <typename T, typename... Arguments>
std::function<std::unique_ptr<Toy>()> toys(Arguments... arguments) {
  return [=] { return std::make_unique<T>(arguments...); };
}

inline std::vector<Object> objects() {
  using Takes = Collection::Takes;
  return {
      {"queue", "fifo-queue", toys<Collection>("enqueue", "dequeue", Takes::first)},
      {"queue without order", "unordered-queue",
       toys<Collection>("enqueue", "dequeue", Takes::any)},
      {"stack", "stack", toys<Collection>("push", "pop", Takes::last)},
      {"set, asked for elements", "set", toys<Set>(false)},
      {"set, read whole", "set", toys<Set>(true)},
      {"counter", "counter", toys<Counter>()},
      {"one key of a map", "kv-map", toys<Registers>(false)},
      {"bank of 5 accounts", "bank", toys<Bank>(), Value::list({10, 10, 10, 10, 10, 0})},
      {"mutex", "mutex", toys<Lock>()},
      {"4 registers", "multi-register", toys<Registers>(true)},
      {"list, read whole", "list", toys<List>()},
  };
}

}  // namespace faultrig
