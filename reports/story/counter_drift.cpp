#include "reports/story/counter_drift.hpp"

#include <iterator>
#include <map>
#include <ranges>

namespace faultrig {
namespace {

// The positive and the negative amounts of some adds. Doubles cannot overflow.
struct AddSums {
  double positive = 0, negative = 0;
  void add(double amount) { (amount > 0 ? positive : negative) += amount; }
};

// The sums of the adds that came before an event.
class AddsByEvent {
 public:
  explicit AddsByEvent(const std::map<std::int64_t, double>& amounts) {
    AddSums sums;
    for (const auto& [event, amount] : amounts) {
      sums.add(amount);
      sums_.emplace_hint(sums_.end(), event, sums);
    }
  }
  AddSums before(std::int64_t event) const {
    const auto later = sums_.lower_bound(event);
    return later == sums_.begin() ? AddSums() : std::prev(later)->second;
  }

 private:
  std::map<std::int64_t, AddSums> sums_;
};

}  // namespace

std::optional<CounterDrift> find_counter_drift(std::span<const Operation> operations,
                                               const Operation& wrong_read) {
  std::map<std::int64_t, double> by_start, by_end;
  for (const Operation& add : operations) {
    if (add.f != "add" || add.key != wrong_read.key || !add.input.is_integer()) continue;
    const auto amount = static_cast<double>(add.input.as_integer());
    if (add.outcome != Outcome::fail) by_start[add.invoked_at] = amount;
    if (add.outcome == Outcome::ok) by_end[add.completed_at] = amount;
  }
  const AddsByEvent started(by_start), acknowledged(by_end);
  const Operation* next_wrong = nullptr;
  for (const Operation& read : operations | std::views::reverse) {
    if (read.invoked_at > wrong_read.invoked_at) continue;
    if (read.f != "read" || read.outcome != Outcome::ok || read.key != wrong_read.key ||
        read.node != wrong_read.node || !read.output.is_integer()) {
      continue;
    }
    const AddSums certain = acknowledged.before(read.invoked_at);
    const AddSums possible = started.before(read.completed_at);
    const auto value = static_cast<double>(read.output.as_integer());
    if (value < certain.positive + possible.negative ||
        value > certain.negative + possible.positive) {
      next_wrong = &read;
    } else if (next_wrong == nullptr) {
      return std::nullopt;
    } else if (read.completed_at < next_wrong->invoked_at) {
      return CounterDrift{&read, next_wrong};
    }
  }
  return std::nullopt;
}

std::optional<CounterDrift> find_counter_fall(std::span<const Operation> operations,
                                              const Operation& wrong_read) {
  const Operation* previous = nullptr;
  for (const Operation& one : operations) {
    if (one.key != wrong_read.key) continue;
    if (one.f == "add" && one.input.is_integer() && one.input.as_integer() < 0) break;
    if (one.f != "read" || one.outcome != Outcome::ok || one.node != wrong_read.node ||
        !one.output.is_integer()) {
      continue;
    }
    if (previous != nullptr && previous->completed_at < one.invoked_at &&
        one.output.as_integer() < previous->output.as_integer()) {
      return CounterDrift{previous, &one};
    }
    previous = &one;
  }
  return std::nullopt;
}

}  // namespace faultrig
