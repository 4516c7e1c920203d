#include "checkers/invariants/applications.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "checkers/invariants/findings.hpp"

namespace faultrig {
namespace {

struct RequestFate {
  std::vector<const Operation*> attempts;
  const Operation* acknowledged = nullptr;  // the first such attempt
  const Operation* first_read = nullptr;    // that shows it
  const Operation* double_read = nullptr;   // the first that shows it twice
  const Operation* last_read = nullptr;     // that shows it

  Told told(std::string words, const Operation& read) const {
    Told told{std::move(words), {}};
    for (const Operation* attempt : attempts) told.operations.push_back(*attempt);
    told.operations.push_back(projected_on(read, attempts.front()->input));
    return told;
  }
};
using RequestFates = std::map<Value, RequestFate>;

RequestFates fates_of_requests(const History& history) {
  RequestFates requests;
  for (const Operation& add : history.operations()) {
    if (add.f != "add") continue;
    RequestFate& request = requests[add.input];
    request.attempts.push_back(&add);
    if (add.outcome == Outcome::ok && request.acknowledged == nullptr) request.acknowledged = &add;
  }
  for (const Operation& read : history.operations()) {
    if (read.f != "read" || !read.output.is_list()) continue;
    for (const Value& element : read.output.as_list()) {
      const auto found = requests.find(element);
      if (found == requests.end()) continue;
      RequestFate& request = found->second;
      if (request.first_read == nullptr) request.first_read = &read;
      if (request.last_read == &read && request.double_read == nullptr) request.double_read = &read;
      request.last_read = &read;
    }
  }
  return requests;
}

class ExactlyOnceChecker final : public Checker {
 public:
  explicit ExactlyOnceChecker(EffectRules rules) : rules_(rules) {}
  std::string name() const override {
    return rules_.at_least_once ? delivery_check : exactly_once_check;
  }

  Verdict check(const History& history, const CheckBudget&) const override {
    const RequestFates requests = fates_of_requests(history);
    PropertyFindings findings;
    findings.reads_are_projected();
    if (!rules_.at_least_once) find_duplicates(requests, findings);
    find_losses(history, requests, findings);
    std::size_t acknowledged = 0, retried = 0;
    for (const auto& entry : requests) {
      const RequestFate& request = entry.second;
      acknowledged += request.acknowledged != nullptr ? 1 : 0;
      retried += request.attempts.size() > 1 ? 1 : 0;
      const auto has_failed = [](const Operation* one) { return one->outcome == Outcome::fail; };
      if (request.first_read == nullptr || !std::ranges::all_of(request.attempts, has_failed)) {
        continue;
      }
      findings.add("applied-but-rejected", std::nullopt, [&] {
        return request.told(fmt::format("request {} took effect, although it was rejected",
                                        entry.first.to_string()),
                            *request.first_read);
      });
    }
    return std::move(findings).verdict(
        name(), "counting the effects of each request",
        {{"acknowledged", std::to_string(acknowledged)}, {"retried", std::to_string(retried)}});
  }

 private:
  // The shortest histories come first, since they are the easiest to follow.
  static void find_duplicates(const RequestFates& requests, PropertyFindings& findings) {
    std::vector<const RequestFate*> duplicated;
    for (const auto& entry : requests) {
      if (entry.second.double_read != nullptr) duplicated.push_back(&entry.second);
    }
    std::ranges::stable_sort(duplicated, {},
                             [](const RequestFate* one) { return one->attempts.size(); });
    for (const RequestFate* request : duplicated) {
      findings.add("duplicated", std::nullopt, [&] {
        const Value& element = request->attempts.front()->input;
        const auto count = std::ranges::count(request->double_read->output.as_list(), element);
        return request->told(fmt::format("request {} took effect {}", element.to_string(),
                                         count == 2 ? "twice" : fmt::format("{} times", count)),
                             *request->double_read);
      });
    }
  }

  void find_losses(const History& history, const RequestFates& requests,
                   PropertyFindings& findings) const {
    const Operation *first = nullptr, *last = nullptr;
    std::string error;  // a mistake in the manifest's query shows nowhere else
    for (const Operation& read : history.operations()) {
      if (read.f == "read" && read.error) {
        error = "; the last error was " + Value(*read.error).to_string();
      }
      if (!is_final_read(read) || !read.output.is_list()) continue;
      if (first == nullptr) first = &read;
      last = &read;
    }
    if (last == nullptr) return findings.leave_open("no final read succeeded" + error);
    if (std::ranges::all_of(requests, [](const auto& one) { return !one.second.first_read; })) {
      return findings.leave_open(
          "no read returned anything that a client had sent; check `client.read` and "
          "`client.answer` with faultrig try");
    }
    for (const auto& entry : requests) {
      const RequestFate& request = entry.second;
      if (request.acknowledged == nullptr) continue;
      if (request.last_read != nullptr && request.last_read->invoked_at >= last->invoked_at)
        continue;
      if (last->invoke_time - first->invoke_time < rules_.within ||
          request.acknowledged->completed_at > last->invoked_at) {
        return findings.leave_open(
            fmt::format("request {} had not arrived yet, but the final reads ended before {}",
                        entry.first.to_string(), short_time(rules_.within)));
      }
      findings.add(
          "lost", std::nullopt,
          [&] {
            return request.told(
                fmt::format("request {} was acknowledged, but was still missing {} after healing",
                            entry.first.to_string(),
                            short_time(last->invoke_time - first->invoke_time)),
                *last);
          },
          {"were acknowledged by", request.acknowledged});
    }
  }

  EffectRules rules_;
};

class WritesOfKey {
 public:
  explicit WritesOfKey(const ObjectOperations& object) {
    for (const Operation* write : object.operations) {
      if (write->f != "write") continue;
      has_repeats_ = !by_value_.emplace(write->input, write).second || has_repeats_;
      if (write->outcome == Outcome::ok) acknowledged_.push_back(write);
    }
    soonest_from_ = acknowledged_;
    for (std::size_t i = soonest_from_.size(); i-- > 1;) {
      if (soonest_from_[i]->completed_at < soonest_from_[i - 1]->completed_at) {
        soonest_from_[i - 1] = soonest_from_[i];
      }
    }
  }

  bool has_repeats() const { return has_repeats_; }
  const Operation* write_of(const Value& value) const {
    const auto found = by_value_.find(value);
    return found == by_value_.end() ? nullptr : found->second;
  }
  // The write that was acknowledged first among those that began after `write`; nullptr stands for
  // the initial value, and for no such write.
  const Operation* replacement_of(const Operation* write) const {
    const auto later = std::ranges::upper_bound(
        acknowledged_, write == nullptr ? -1 : write->completed_at, {}, &Operation::invoked_at);
    if (later == acknowledged_.end()) return nullptr;
    return soonest_from_[static_cast<std::size_t>(later - acknowledged_.begin())];
  }

 private:
  std::map<Value, const Operation*> by_value_;
  std::vector<const Operation*> acknowledged_;  // in order of invocation
  std::vector<const Operation*> soonest_from_;  // the first to complete from each of these on
  bool has_repeats_ = false;
};

class FreshnessChecker final : public Checker {
 public:
  explicit FreshnessChecker(Duration limit) : limit_(limit) {}
  std::string name() const override { return freshness_check; }

  Verdict check(const History& history, const CheckBudget&) const override {
    PropertyFindings findings;
    std::size_t tested = 0;
    bool has_read_a_write = false;
    Duration worst{};
    for (const ObjectOperations& object : objects_of(history)) {
      const WritesOfKey writes(object);
      if (writes.has_repeats()) {
        findings.leave_open("a value was written twice, so its age cannot be told");
        continue;
      }
      for (const Operation* read : object.operations) {
        if (read->f != "read" || read->outcome != Outcome::ok) continue;
        tested += age_at(*read, writes.replacement_of(nullptr)) > limit_ ? 1 : 0;
        has_read_a_write = has_read_a_write || writes.write_of(read->output) != nullptr;
        worst = std::max(worst, check_read(*read, writes, findings));
      }
    }
    if (!has_read_a_write) {
      findings = {};
      findings.leave_open(
          "no read returned anything that a client had written; check `client.read` and "
          "`client.answer` with faultrig try");
    } else if (tested == 0) {
      findings.leave_open(fmt::format("no read began more than {} after a write; run for longer",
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

  // Returns for how long the value had been out of date.
  Duration check_read(const Operation& read, const WritesOfKey& writes,
                      PropertyFindings& findings) const {
    const Operation* const write = writes.write_of(read.output);
    const std::string value = read.output.to_string();
    if (write != nullptr &&
        (write->outcome == Outcome::fail || write->invoked_at > read.completed_at)) {
      findings.add("unexpected", read.key, [&] {
        return Told{fmt::format("a read returned {}, whose write had failed or not begun", value),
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
};

}  // namespace

std::unique_ptr<Checker> make_exactly_once_checker(EffectRules rules) {
  return std::make_unique<ExactlyOnceChecker>(rules);
}

std::unique_ptr<Checker> make_freshness_checker(Duration max_staleness) {
  return std::make_unique<FreshnessChecker>(max_staleness);
}

}  // namespace faultrig
