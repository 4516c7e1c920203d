#include "checkers/invariants/fencing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <utility>

#include "checkers/invariants/findings.hpp"
#include "checkers/invariants/latest_begun.hpp"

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
    const auto write = refused.find(read->output);
    if (write != refused.end() && write->second != nullptr &&
        read->completed_at < write->second->invoked_at) {
      write->second = nullptr;  // the value was there before
    }
  }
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

// Compares what reads return with the writes that may have taken effect.
class GuardedValues {
 public:
  GuardedValues(const ObjectOperations& object, StaleReads stale_reads, int clients,
                PropertyFindings& findings)
      : object_(object), stale_reads_(stale_reads), findings_(findings) {
    std::map<ProcessId, const Operation*> held;  // a write with an unknown outcome has no token
    for (const Operation* operation : object.operations) {
      if (operation->outcome == Outcome::ok) nodes_.insert(operation->node);
      const ProcessId client = clients > 0 ? operation->process % clients : operation->process;
      const bool has_token = operation->outcome == Outcome::ok && operation->output.is_integer();
      if (has_token && operation->f == "acquire") held[client] = operation;
      if (operation->f != "write") continue;
      Write write{operation, std::nullopt};
      if (has_token) {
        write.token = operation->output.as_integer();
        accepted_.add(operation);
      } else if (held.contains(client)) {
        write.acquire = held.at(client);
        write.token = write.acquire->output.as_integer();
      }
      are_values_unique_ = writes_.emplace(operation->input, write).second && are_values_unique_ &&
                           !operation->input.is_nil();
    }
    accepted_.sort();
  }

  void check() {
    if (!are_values_unique_) return;
    std::vector<const Operation*> reads;
    for (const Operation* read : object_.operations) {
      if (read->f == "read" && read->outcome == Outcome::ok &&
          accepted_.ended_before(read->invoked_at) != nullptr) {
        reads.push_back(read);
      }
    }
    std::ranges::copy_if(reads, std::back_inserter(reads_of_writes_), [&](const Operation* read) {
      return source_of(*read) != nullptr && source_of(*read)->operation->outcome != Outcome::fail;
    });
    const auto written = std::ssize(reads_of_writes_);
    const auto empty =
        std::ranges::count_if(reads, [](const Operation* read) { return read->output.is_nil(); });
    // A wrong field may hold a written number by chance.
    const bool shows_writes = written > 0 && 2 * written >= std::ssize(reads) - empty;
    const bool is_lossy = stale_reads_ == StaleReads::forbidden && empty == std::ssize(reads);
    if (shows_writes || is_lossy) {
      for (const Operation* read : reads) check_read(*read);
    } else if (stale_reads_ != StaleReads::allowed && reads.size() >= min_reads_to_doubt) {
      findings_.leave_open(fmt::format(
          "only {} of {} reads returned a value that was written; either the writes are lost, "
          "`client.write` has the value in a wrong field, or `client.read` and its answer lead "
          "elsewhere",
          written, reads.size()));
    }
  }

 private:
  static constexpr std::size_t min_reads_to_doubt = 5;

  struct Write {
    const Operation* operation;
    std::optional<std::int64_t> token;
    const Operation* acquire = nullptr;  // gave the token, if the write does not show it
  };

  const Write* source_of(const Operation& read) const {
    const auto write = writes_.find(read.output);
    return write == writes_.end() ? nullptr : &write->second;
  }

  static bool has_older_token(const Write& write, const Operation* accepted) {
    return accepted != nullptr && write.token && *write.token < accepted->output.as_integer();
  }

  void check_read(const Operation& read) {
    const Write* const source = source_of(read);
    if (source == nullptr && !read.output.is_nil() && !may_be_initial(read)) return;
    const Operation& newer = *accepted_.ended_before(read.invoked_at);
    const Operation* const previous = std::exchange(last_reads_[read.node], &read);
    if (source == nullptr) return note_stale(read, newer, nullptr, previous);
    const Operation& write = *source->operation;
    const Operation* const before = accepted_.ended_before(write.invoked_at);
    if (write.outcome == Outcome::info && has_older_token(*source, before)) {
      if (source->acquire->process != write.process) findings_.stand_alone_for("");
      return findings_.add("late-holder", object_.key, [&] {
        return Told(fmt::format("after a write with {}, process {} wrote {} with token {}, and "
                                "process {} read that value",
                                named(*before), write.process, write.input.to_string(),
                                source->token.value_or(0), read.process),
                    std::vector<Operation>{*source->acquire, *before, write, read});
      });
    }
    const bool was_replaced = write.outcome == Outcome::ok && write.completed_at < newer.invoked_at;
    if (write.outcome != Outcome::fail && (was_replaced || has_older_token(*source, &newer)))
      note_stale(read, newer, &write, previous);
  }

  // The first value that nobody wrote may be the initial state. Reports any other.
  bool may_be_initial(const Operation& read) {
    if (first_unwritten_ == nullptr) first_unwritten_ = &read;
    if (first_unwritten_->output == read.output) return true;
    findings_.add("unexpected", object_.key, [&] {
      // Two other reads show that the client does read the written field.
      std::map<std::int64_t, Operation> cited;
      for (const Operation* one :
           {first_unwritten_, &read, reads_of_writes_.at(0), reads_of_writes_.at(1)}) {
        const Write* const source = source_of(*one);
        if (source != nullptr) cited.emplace(source->operation->invoked_at, *source->operation);
        for (const Operation* each : {one, accepted_.ended_before(one->invoked_at)})
          cited.emplace(each->invoked_at, *each);
      }
      const auto operations = cited | std::views::values;
      return Told(fmt::format("reads returned {} and {}, which no client had written",
                              first_unwritten_->output.to_string(), read.output.to_string()),
                  std::vector<Operation>(operations.begin(), operations.end()));
    });
    return false;
  }

  // `previous` is the same node's read before this one.
  void note_stale(const Operation& read, const Operation& newer, const Operation* source,
                  const Operation* previous) {
    const auto words = [&] {
      return fmt::format("after a write of {} with {}, {} returned {}{}", newer.input.to_string(),
                         named(newer), who_answered(read), source != nullptr ? "the older " : "",
                         read.output.to_string());
    };
    const bool has_gone_back = previous != nullptr && previous->output == newer.input &&
                               previous->completed_at < read.invoked_at;
    // A replica may lag, but one of them has the write.
    missed_by_[&newer].insert(read.node);
    const bool is_missed_by_all = missed_by_[&newer].size() == nodes_.size();
    if (stale_reads_ == StaleReads::forbidden) {
      findings_.add("stale", object_.key, [&] {
        std::vector<Operation> operations = {newer, read};
        if (source != nullptr) operations.push_back(*source);
        if (source != nullptr && source_of(read)->acquire != nullptr)
          operations.push_back(*source_of(read)->acquire);
        return Told(words(), std::move(operations));
      });
    } else if (stale_reads_ == StaleReads::suspicious && (is_missed_by_all || has_gone_back) &&
               !std::exchange(has_doubt_, true)) {
      findings_.leave_open(words() +
                           ", so that write may be lost; set `workload.consistency` to "
                           "\"linearizable\" if reads are never stale, or else to \"eventual\"");
    }
  }

  const ObjectOperations& object_;
  StaleReads stale_reads_;
  PropertyFindings& findings_;
  std::map<Value, Write> writes_;  // by value
  bool are_values_unique_ = true, has_doubt_ = false;
  LatestBegun accepted_;
  std::set<std::string> nodes_;
  std::map<std::string, const Operation*> last_reads_;           // by node
  std::map<const Operation*, std::set<std::string>> missed_by_;  // nodes, by accepted write
  const Operation* first_unwritten_ = nullptr;
  std::vector<const Operation*> reads_of_writes_;
};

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
  FencingChecker(StaleReads stale_reads, int clients)
      : stale_reads_(stale_reads), clients_(clients) {}
  std::string name() const override { return "fencing"; }

  Verdict check(const History& history, const CheckBudget&) const override {
    PropertyFindings findings;
    findings.stand_alone_for(stale_reads_ == StaleReads::forbidden ? "fencing promise=linearizable"
                                                                   : name());
    FencingTotals totals;
    for (const ObjectOperations& object : objects_of(history)) {
      check_lock(object, findings, totals);
      GuardedValues(object, stale_reads_, clients_, findings).check();
    }
    if (totals.acquires == 0) findings.leave_open("no acquire was given a token");
    return std::move(findings).verdict(name(), "lock by lock",
                                       {{"acquires", std::to_string(totals.acquires)},
                                        {"guarded writes", std::to_string(totals.writes)}});
  }

 private:
  StaleReads stale_reads_;
  int clients_;
};

}  // namespace

std::unique_ptr<Checker> make_fencing_checker(StaleReads stale_reads, int clients) {
  return std::make_unique<FencingChecker>(stale_reads, clients);
}

}  // namespace faultrig
