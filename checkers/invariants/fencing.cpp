#include "checkers/invariants/fencing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checkers/invariants/findings.hpp"

namespace faultrig {
namespace {

struct FencingTotals {
  std::uint64_t acquires = 0, writes = 0;
};

std::string named(const Operation& operation) {
  return fmt::format("token {} (process {})", operation.output.to_string(), operation.process);
}

// Calls `found` for each operation whose token is below (or not above) the largest of those that
// had ended before it began, with that one.
template <typename Found>
void compare_with_past(std::vector<const Operation*> operations, bool may_be_equal, Found found) {
  std::vector<const Operation*> ended = operations;
  const auto by_begin = [](const Operation* a, const Operation* b) {
    return a->invoked_at < b->invoked_at;
  };
  const auto by_end = [](const Operation* a, const Operation* b) {
    return a->completed_at < b->completed_at;
  };
  std::sort(operations.begin(), operations.end(), by_begin);
  std::sort(ended.begin(), ended.end(), by_end);
  const Operation* largest = nullptr;
  auto past = ended.begin();
  for (const Operation* operation : operations) {
    for (; past != ended.end() && (*past)->completed_at < operation->invoked_at; ++past) {
      if (largest == nullptr || (*past)->output.as_integer() > largest->output.as_integer()) {
        largest = *past;
      }
    }
    if (largest == nullptr) continue;
    const std::int64_t token = operation->output.as_integer();
    const std::int64_t before = largest->output.as_integer();
    if (token < before || (token == before && !may_be_equal)) found(*largest, *operation);
  }
}

// A refused request must change nothing. What the guarded thing held at first is not known, so
// reads are checked once a write has been accepted. Nil: the history does not say what was written.
void check_reads(const ObjectOperations& object, PropertyFindings& findings) {
  std::map<Value, const Operation*> refused;  // by value; nullptr: another write may explain it
  const Operation* accepted = nullptr;        // the first to end
  for (const Operation* operation : object.operations) {
    if (operation->f != "write") continue;
    const bool is_refused = operation->outcome == Outcome::fail;
    const auto held = refused.emplace(operation->input, operation).first;
    if (!is_refused) held->second = nullptr;
    if (operation->outcome != Outcome::ok) continue;
    if (accepted == nullptr || operation->completed_at < accepted->completed_at) {
      accepted = operation;
    }
  }
  if (accepted == nullptr) return;
  for (const Operation* read : object.operations) {
    if (read->f != "read" || read->outcome != Outcome::ok) continue;
    if (read->invoked_at < accepted->completed_at || read->output.is_nil()) continue;
    const auto write = refused.find(read->output);
    if (write == refused.end() || write->second == nullptr) continue;
    findings.add("refused-write", object.key, [&] {
      return Told(fmt::format("process {} read {}, which only process {} tried to write, and that "
                              "write was rejected",
                              read->process, read->output.to_string(), write->second->process),
                  std::vector<Operation>{*accepted, *write->second, *read});
    });
  }
}

void check_lock(const ObjectOperations& object, PropertyFindings& findings, FencingTotals& totals) {
  std::vector<const Operation*> acquires, writes;
  std::map<std::int64_t, const Operation*> owners;
  for (const Operation* operation : object.operations) {
    if (operation->outcome != Outcome::ok || !operation->output.is_integer()) continue;
    if (operation->f == "write") writes.push_back(operation);
    if (operation->f != "acquire") continue;
    acquires.push_back(operation);
    const auto [owner, is_new] = owners.emplace(operation->output.as_integer(), operation);
    if (is_new) continue;
    findings.add("duplicated", object.key, [&] {
      return Told(
          fmt::format("token {} was given to process {} and again to process {}",
                      operation->output.to_string(), owner->second->process, operation->process),
          std::vector<Operation>{*owner->second, *operation});
    });
  }
  compare_with_past(acquires, false, [&](const Operation& before, const Operation& after) {
    findings.add("token-went-back", object.key, [&] {
      return Told(fmt::format("after {} an acquire got {}", named(before), named(after)),
                  std::vector<Operation>{before, after});
    });
  });
  compare_with_past(writes, true, [&](const Operation& before, const Operation& after) {
    findings.add("late-holder", object.key, [&] {
      return Told(fmt::format("after a write with {}, a write with {} was accepted", named(before),
                              named(after)),
                  std::vector<Operation>{before, after});
    });
  });
  check_reads(object, findings);
  totals.acquires += acquires.size();
  totals.writes += writes.size();
}

class FencingChecker final : public Checker {
 public:
  std::string name() const override { return "fencing"; }

  Verdict check(const History& history, const CheckBudget&) const override {
    PropertyFindings findings;
    findings.stand_alone_for(name());
    FencingTotals totals;
    for (const ObjectOperations& object : objects_of(history)) {
      check_lock(object, findings, totals);
    }
    if (totals.acquires == 0) findings.leave_open("no acquire was given a token");
    return std::move(findings).verdict(name(), "lock by lock",
                                       {{"acquires", std::to_string(totals.acquires)},
                                        {"guarded writes", std::to_string(totals.writes)}});
  }
};

}  // namespace

std::unique_ptr<Checker> make_fencing_checker() { return std::make_unique<FencingChecker>(); }

}  // namespace faultrig
