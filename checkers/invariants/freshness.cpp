// The checker of bounded staleness, declared in applications.hpp.
#include "checkers/invariants/applications.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "checkers/invariants/findings.hpp"

namespace faultrig {
namespace {

class WritesOfKey {
 public:
  explicit WritesOfKey(const ObjectOperations& object) {
    for (const Operation* write : object.operations) {
      if (write->f != "write") continue;
      has_repeats_ = !by_value_.emplace(write->input, write).second || has_repeats_;
      if (write->outcome == Outcome::ok) acknowledged_.push_back(write);
    }
    for (const Operation* read : object.operations) {
      if (read->f != "read" || read->outcome != Outcome::ok) continue;
      std::int64_t& first = first_read_.try_emplace(read->output, read->completed_at).first->second;
      first = std::min(first, read->completed_at);
    }
    unwritten_ = std::ranges::count_if(first_read_,
                                       [&](const auto& read) { return !was_written(read.first); });
    soonest_from_ = acknowledged_;
    for (std::size_t i = soonest_from_.size(); i-- > 1;) {
      if (soonest_from_[i]->completed_at < soonest_from_[i - 1]->completed_at) {
        soonest_from_[i - 1] = soonest_from_[i];
      }
    }
  }

  bool has_repeats() const { return has_repeats_; }
  bool was_written(const Value& value) const { return by_value_.contains(value); }
  // Whether a value that nobody wrote to this key may be its initial one. A key that was read as
  // missing had none. A cache and its database may each begin with their own, but not with a third.
  bool may_have_initial_value() const { return !first_read_.contains(Value()) && unwritten_ < 3; }
  // The write whose value the read returned; nullptr for the initial value. A later write may
  // happen to have that value too.
  const Operation* source_of(const Operation& read) const {
    const auto found = by_value_.find(read.output);
    if (found == by_value_.end() || found->second->invoked_at > read.completed_at) return nullptr;
    const bool is_initial = found->second->outcome == Outcome::fail && was_initial(*found->second);
    return is_initial ? nullptr : found->second;
  }
  // The write that was acknowledged first among those that began after `write`; nullptr stands for
  // the initial value, and for no such write.
  const Operation* replacement_of(const Operation* write) const {
    const auto later = std::ranges::upper_bound(
        acknowledged_, write == nullptr ? -1 : end_of(*write), {}, &Operation::invoked_at);
    if (later == acknowledged_.end()) return nullptr;
    return soonest_from_[static_cast<std::size_t>(later - acknowledged_.begin())];
  }

 private:
  // These two require that the write's value was read.
  bool was_initial(const Operation& write) const {
    return first_read_.at(write.input) < write.invoked_at;
  }
  std::int64_t end_of(const Operation& write) const {
    const bool is_ended_by_read = write.outcome == Outcome::info && !was_initial(write);
    return is_ended_by_read ? first_read_.at(write.input) : write.completed_at;
  }

  std::map<Value, const Operation*> by_value_;
  std::map<Value, std::int64_t> first_read_;    // when a read first returned the value
  std::vector<const Operation*> acknowledged_;  // in order of invocation
  std::vector<const Operation*> soonest_from_;  // the first to complete from each of these on
  std::ptrdiff_t unwritten_ = 0;  // the distinct values that were read, but not written
  bool has_repeats_ = false;
};

// Reads of a wrong field, such as an age or a constant, may return a written value by chance.
class ReadValues {
 public:
  void add(const Operation& read, bool is_of_write) {
    if (read.output.is_nil()) return;
    ++(is_of_write ? written_ : foreign_);
    values_.insert(read.output);
    keys_.insert(read.key);
    if (is_of_write) return;
    // A key has only one initial value.
    const Value& initial = initial_.try_emplace(read.key, read.output).first->second;
    has_changing_foreign_ = has_changing_foreign_ || initial != read.output;
  }
  bool show_writes() const {
    const bool is_constant = values_.size() == 1 && keys_.size() > 1;
    return written_ > 0 && !is_constant && !(has_changing_foreign_ && foreign_ > 10 * written_);
  }

 private:
  std::size_t written_ = 0, foreign_ = 0;
  std::set<Value> values_;
  std::set<std::optional<Value>> keys_;
  std::map<std::optional<Value>, Value> initial_;
  bool has_changing_foreign_ = false;
};

class FreshnessChecker final : public Checker {
 public:
  FreshnessChecker(Duration limit, CacheMisses misses) : limit_(limit), misses_(misses) {}
  std::string name() const override { return freshness_check; }

  Verdict check(const History& history, const CheckBudget&) const override {
    PropertyFindings findings;
    std::size_t tested = 0;
    ReadValues values;
    Duration worst{};
    std::map<Value, const Operation*> writes_of_all_keys;
    for (const Operation& write : history.operations()) {
      if (write.f == "write") writes_of_all_keys.emplace(write.input, &write);
    }
    for (const ObjectOperations& object : objects_of(history)) {
      const WritesOfKey writes(object);
      if (writes.has_repeats()) {
        findings.leave_open("a value was written twice, so its age cannot be told");
        continue;
      }
      const Operation* first_replacement = nullptr;
      for (const Operation* read : object.operations) {
        if (read->f != "read" || read->outcome != Outcome::ok) continue;
        if (misses_ == CacheMisses::allowed && read->output.is_nil()) continue;
        // A cache need not keep the absence of a value, so only a value that was read counts.
        tested += age_at(*read, first_replacement) > limit_ ? 1 : 0;
        const Operation* const source = writes.source_of(*read);
        values.add(*read, source != nullptr);
        if (first_replacement == nullptr && !read->output.is_nil()) {
          first_replacement = writes.replacement_of(source);
        }
        const auto other = writes_of_all_keys.find(read->output);
        if (other != writes_of_all_keys.end() && other->second->invoked_at < read->completed_at &&
            !writes.was_written(read->output) && !writes.may_have_initial_value()) {
          report_other_key(*other->second, *read, findings);
          continue;
        }
        worst = std::max(worst, check_read(*read, writes, findings));
      }
    }
    if (!values.show_writes()) {
      findings = {};
      findings.leave_open(
          "the reads do not return what the clients wrote; check `client.write`, "
          "`client.read` and `client.answer` with faultrig try");
    } else if (tested == 0) {
      findings.leave_open(
          fmt::format("no read began more than {} after a value that had been read was replaced; "
                      "run for longer",
                      short_time(limit_)));
    }
    return std::move(findings).verdict(name(), "the age of each value that was read",
                                       {{"max staleness", short_time(worst)}});
  }

 private:
  static Duration age_at(const Operation& read, const Operation* replacement) {
    if (replacement == nullptr || replacement->completed_at > read.invoked_at) return {};
    return read.invoke_time - replacement->complete_time.value_or(read.invoke_time);
  }

  static void report_other_key(const Operation& write, const Operation& read,
                               PropertyFindings& findings) {
    findings.add("unexpected", read.key, [&] {
      return Told{fmt::format("a read returned another key's value ({})", read.output.to_string()),
                  {write, read}};
    });
  }

  // Returns for how long the value had been out of date.
  Duration check_read(const Operation& read, const WritesOfKey& writes,
                      PropertyFindings& findings) const {
    const Operation* const write = writes.source_of(read);
    const std::string value = read.output.to_string();
    if (write != nullptr && write->outcome == Outcome::fail) {
      findings.add("unexpected", read.key, [&] {
        return Told{fmt::format("a read returned {}, whose write had failed", value),
                    {*write, read}};
      });
      return {};
    }
    const Operation* const newer = writes.replacement_of(write);
    const Duration age = age_at(read, newer);
    if (age <= limit_) return age;
    findings.add("stale", read.key, [&] {
      Told told{
          fmt::format("a read returned {}, which had been replaced {} earlier (the limit is {})",
                      value, short_time(age), short_time(limit_)),
          {*newer, read}};
      if (write != nullptr) told.operations.insert(told.operations.begin(), *write);
      return told;
    });
    return age;
  }

  Duration limit_;
  CacheMisses misses_;
};

}  // namespace

std::unique_ptr<Checker> make_freshness_checker(Duration max_staleness, CacheMisses misses) {
  return std::make_unique<FreshnessChecker>(max_staleness, misses);
}

}  // namespace faultrig
