#include "checkers/invariants/convergence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "checkers/invariants/findings.hpp"
#include "checkers/invariants/latest_begun.hpp"

namespace faultrig {
namespace {

struct DeletedTotals {
  std::uint64_t deletions = 0, reads = 0, reads_of_deleted = 0, came_back = 0, unexpected = 0;
  std::uint64_t lost = 0;
};

class OneKey {
 public:
  OneKey(const ObjectOperations& object, const DeletedOptions& options, PropertyFindings& findings,
         DeletedTotals& totals)
      : object_(object), options_(options), findings_(findings), totals_(totals) {
    for (const Operation* operation : object.operations) sort_in(*operation);
    deletions_.sort();
    acknowledged_.sort();
    gone_.sort();
  }

  void judge() {
    for (const Operation* read : reads_) {
      ++totals_.reads;
      const Operation* deletion = deletions_.ended_before(read->invoked_at);
      if (deletion != nullptr) ++totals_.reads_of_deleted;
      if (read->output.is_nil()) {
        judge_missing(*read);
      } else {
        judge_shown(*read, deletion);
      }
    }
  }

 private:
  using Writes = std::vector<const Operation*>;

  bool is_judged(const Operation& read) const {
    const bool is_read = read.f == "read" || read.f == "get";
    return is_read && read.outcome == Outcome::ok && (options_.linearizable || is_final_read(read));
  }

  void sort_in(const Operation& operation) {
    const bool may_have_happened = operation.outcome != Outcome::fail;
    const bool is_write = operation.f == "write" || operation.f == "put";
    if (is_write && operation.outcome == Outcome::ok) acknowledged_.add(&operation);
    if ((operation.f == "delete" || (is_write && operation.input.is_nil())) && may_have_happened) {
      const std::int64_t before = emptied_.empty() ? -1 : emptied_.back().second;
      emptied_.emplace_back(operation.invoked_at, std::max(before, operation.completed_at));
    }
    if ((operation.f == "write" || operation.f == "put") && may_have_happened) {
      writes_[operation.input].push_back(&operation);
    } else if (operation.f == "delete" && operation.outcome == Outcome::ok) {
      ++totals_.deletions;
      deletions_.add(&operation);
    } else if (operation.f == "delete" && may_have_happened) {
      has_unknown_deletion_ = true;
    } else if (is_judged(operation)) {
      reads_.push_back(&operation);
      if (operation.output.is_nil()) gone_.add(&operation);
    }
  }

  static bool all_ended_before(const Writes& writes, std::int64_t instant) {
    return std::all_of(writes.begin(), writes.end(), [&](const Operation* write) {
      return write->outcome == Outcome::ok && write->completed_at < instant;
    });
  }

  // Once a key, however many are asked for it.
  void judge_missing(const Operation& read) {
    const Operation* write = acknowledged_.ended_before(read.invoked_at);
    if (write == nullptr || is_lost_) return;
    const auto later = std::ranges::lower_bound(emptied_, read.completed_at, {},
                                                &std::pair<std::int64_t, std::int64_t>::first);
    const bool is_never = later == emptied_.begin();
    const bool is_before =
        options_.linearizable && !is_never && std::prev(later)->second < write->invoked_at;
    if (!is_never && !is_before) return;
    is_lost_ = true;
    ++totals_.lost;
    findings_.add("lost", object_.key, [&] {
      return Told(fmt::format("value {} was acknowledged and not deleted, and {} found nothing "
                              "{}",
                              write->input.to_string(), who_answered(read),
                              how_much_later(read, read.invoke_time - *write->complete_time)),
                  std::vector<Operation>{*write, read});
    });
  }

  void judge_shown(const Operation& read, const Operation* deletion) {
    Writes origins;
    if (const auto known = writes_.find(read.output); known != writes_.end()) {
      for (const Operation* write : known->second) {
        if (write->invoked_at < read.completed_at) origins.push_back(write);
      }
    }
    if (origins.empty()) {
      tell_unexpected(read);
      return;
    }
    if (deletion != nullptr && all_ended_before(origins, deletion->invoked_at)) {
      tell(read, origins, *deletion,
           fmt::format("value {} was deleted by process {}, and {} showed it {}",
                       read.output.to_string(), process_name(*deletion), who_answered(read),
                       how_much_later(read, read.invoke_time - *deletion->complete_time)));
      return;
    }
    const Operation* newer = acknowledged_.ended_before(read.invoked_at);
    if (options_.linearizable && newer != nullptr && all_ended_before(origins, newer->invoked_at)) {
      findings_.add("stale", object_.key, [&] {
        std::vector<Operation> operations = {*newer, read};
        for (const Operation* write : origins) operations.push_back(*write);
        return Told(
            fmt::format("value {} was replaced by {}, and {} showed it {}", read.output.to_string(),
                        newer->input.to_string(), who_answered(read),
                        how_much_later(read, read.invoke_time - *newer->complete_time)),
            std::move(operations));
      });
      return;
    }
    const Operation* gone = gone_.ended_before(read.invoked_at);
    const bool is_excused = has_unknown_deletion_ && !options_.linearizable;
    // Without a deletion, the read that found nothing is reported as a loss.
    if (gone == nullptr || is_excused || emptied_.empty() ||
        !all_ended_before(origins, gone->invoked_at))
      return;
    tell(read, origins, *gone,
         fmt::format("{} found nothing where value {} had been, and {} showed it {}",
                     who_answered(*gone), read.output.to_string(), who_answered(read),
                     how_much_later(read, read.invoke_time - *gone->complete_time)));
  }

  void tell(const Operation& read, const Writes& origins, const Operation& gone,
            std::string words) {
    ++totals_.came_back;
    findings_.add("came back", object_.key, [&] {
      std::vector<Operation> operations = {gone, read};
      for (const Operation* write : origins) operations.push_back(*write);
      return Told(std::move(words), std::move(operations));
    });
  }

  void tell_unexpected(const Operation& read) {
    ++totals_.unexpected;
    findings_.add("unexpected", object_.key, [&] {
      return Told(fmt::format("{} showed value {}, which no client had written or was writing",
                              who_answered(read), read.output.to_string()),
                  std::vector<Operation>{read});
    });
  }

  const ObjectOperations& object_;
  const DeletedOptions& options_;
  PropertyFindings& findings_;
  DeletedTotals& totals_;
  std::map<Value, Writes> writes_;  // that may have happened, by value
  LatestBegun deletions_;           // acknowledged
  LatestBegun acknowledged_;        // writes
  // What may have emptied the key: when it began, and the end of the last one until then.
  std::vector<std::pair<std::int64_t, std::int64_t>> emptied_;
  bool is_lost_ = false;
  LatestBegun gone_;  // judged reads that found nothing
  bool has_unknown_deletion_ = false;
  std::vector<const Operation*> reads_;  // judged
};

class DeletedChecker final : public Checker {
 public:
  explicit DeletedChecker(const DeletedOptions& options) : options_(options) {}
  std::string name() const override { return "deleted"; }

  Verdict check(const History& history, const CheckBudget&) const override {
    PropertyFindings findings;
    findings.stand_alone_for(options_.linearizable ? "deleted promise=linearizable" : "deleted");
    DeletedTotals totals;
    for (const ObjectOperations& object : objects_of(history)) {
      OneKey(object, options_, findings, totals).judge();
    }
    if (totals.reads_of_deleted == 0) {
      findings.leave_open(totals.deletions == 0 ? "no deletion was acknowledged"
                                                : "no deleted key was read at the end");
    }
    return std::move(findings).verdict(
        name(), "key by key",
        {{"deletions", std::to_string(totals.deletions)},
         {"reads", std::to_string(totals.reads)},
         {"of deleted keys", std::to_string(totals.reads_of_deleted)},
         {"came back", std::to_string(totals.came_back)},
         {"lost", std::to_string(totals.lost)},
         {"unexpected", std::to_string(totals.unexpected)}});
  }

 private:
  DeletedOptions options_;
};

}  // namespace

std::unique_ptr<Checker> make_deleted_checker(const DeletedOptions& options) {
  return std::make_unique<DeletedChecker>(options);
}

}  // namespace faultrig
