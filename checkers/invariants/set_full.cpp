#include "checkers/invariants/set_full.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checkers/invariants/findings.hpp"

namespace faultrig {
namespace {

using Reads = std::vector<const Operation*>;
constexpr std::int32_t nowhere = -1;  // no read

// What every read that shows the element looks at; small, since that is most of the work.
struct Element {
  std::int64_t begun_at = Operation::never;  // invocation of the first add that may count
  std::int64_t known_at = Operation::never;
  std::int32_t known_by = nowhere;  // the read that made it known; nowhere: its add did
  // Places of reads in order of invocation.
  std::int32_t last_present = nowhere;
  std::int32_t last_absent = nowhere;
  std::int32_t counted_in = nowhere;  // the read that was counted last

  void know(std::int64_t at, std::int32_t read) {
    if (at >= known_at) return;
    known_at = at;
    known_by = read;
  }
};

struct Origin {
  const Operation* add = nullptr;  // the first acknowledged one, else the first that may count
  const Operation* failed_add = nullptr;  // the first
  std::int32_t doubled_in = nowhere;      // a read that shows it twice
  std::int32_t lost_finally = nowhere;    // a final read without it
  std::int32_t shown_finally = nowhere;   // one with it
  std::uint32_t unexpected_reads = 0;
};

struct SetTotals {
  std::uint64_t adds = 0, acknowledged = 0, reads = 0;
  std::uint64_t stable = 0, lost = 0, never_read = 0, stale = 0, duplicated = 0;
  std::uint64_t vanished = 0, disagreements = 0;
  std::vector<Duration> latencies;
};

class OneSet {
 public:
  OneSet(const ObjectOperations& object, const SetFullOptions& options, PropertyFindings& findings,
         SetTotals& totals)
      : object_(object),
        options_(options),
        findings_(findings),
        totals_(totals),
        numbers_(16 * object.operations.size() + 1024) {}

  void judge() {
    for (const Operation* operation : object_.operations) take(*operation);
    for (auto place = static_cast<std::int32_t>(reads_.size()) - 1; place >= 0; --place) {
      look_at(place);
    }
    ask_final_reads();
    // What is lost is told first.
    for (std::uint32_t number = 0; number < elements_.size(); ++number) classify(number);
    for (const std::uint32_t number : vanished_) tell_lost(number, "vanished");
    for (const std::uint32_t number : disagreements_) tell_disagreement(number);
    for (std::uint32_t number = 0; number < elements_.size(); ++number) {
      if (origins_[number].doubled_in != nowhere) tell_duplicated(number);
      if (origins_[number].unexpected_reads > 0) tell_unexpected(number);
    }
    tell_stale();
    totals_.reads += reads_.size();
  }

 private:
  void take(const Operation& operation) {
    if (operation.f == "read") {
      if (operation.outcome != Outcome::ok) return;
      if (operation.output.is_list() || operation.output.is_nil()) {
        reads_.push_back(&operation);
      } else {
        findings_.leave_open(
            fmt::format("a read of {} returned {}, which is not a list of elements",
                        who_answered(operation), operation.output.to_string()));
      }
      return;
    }
    if (operation.f != "add" && operation.f != "broadcast") return;
    const std::uint32_t number = numbers_.number_of(operation.input);
    Element& element = at(number);
    Origin& origin = origins_[number];
    if (operation.outcome == Outcome::fail) {
      if (origin.failed_add == nullptr) origin.failed_add = &operation;
      return;
    }
    ++totals_.adds;
    element.begun_at = std::min(element.begun_at, operation.invoked_at);
    if (origin.add == nullptr) origin.add = &operation;
    if (operation.outcome != Outcome::ok) return;
    ++totals_.acknowledged;
    if (operation.completed_at < element.known_at) origin.add = &operation;
    element.know(operation.completed_at, nowhere);
  }

  Element& at(std::uint32_t number) {
    if (number >= elements_.size()) {
      elements_.resize(number + 1);
      origins_.resize(number + 1);
    }
    return elements_[number];
  }

  // Reads come from the last to the first, so that an element that every read from here on shows is
  // recognised by the place at which its run would go on.
  void look_at(std::int32_t place) {
    const Operation& read = *reads_[static_cast<std::size_t>(place)];
    if (!read.output.is_list()) return;
    for (const Value& shown : read.output.as_list()) {
      const std::uint32_t number = numbers_.number_of(shown);
      Element& element = at(number);
      if (element.counted_in == place) {
        origins_[number].doubled_in = place;
        continue;
      }
      if (element.counted_in == nowhere) {
        element.last_present = place;
        element.last_absent = static_cast<std::int32_t>(reads_.size()) - 1;
      }
      element.counted_in = place;
      if (element.last_absent == place) --element.last_absent;
      element.know(read.completed_at, place);
      if (element.begun_at > read.completed_at) ++origins_[number].unexpected_reads;
    }
  }

  // The last final read of every node must show all that was known when it began.
  void ask_final_reads() {
    std::map<std::string, std::int32_t> last;
    for (std::size_t place = 0; place < reads_.size(); ++place) {
      if (is_final_read(*reads_[place])) {
        last[who_answered(*reads_[place])] = static_cast<std::int32_t>(place);
      }
    }
    std::vector<std::int32_t> shown_in(elements_.size(), nowhere);
    for (const auto& [node, place] : last) {
      const Operation& read = *reads_[static_cast<std::size_t>(place)];
      if (read.output.is_list()) {
        for (const Value& shown : read.output.as_list()) {
          shown_in[numbers_.number_of(shown)] = place;
        }
      }
      for (std::uint32_t number = 0; number < elements_.size(); ++number) {
        const bool is_missing =
            elements_[number].known_at < read.invoked_at && shown_in[number] != place;
        if (is_missing) origins_[number].lost_finally = place;
        if (shown_in[number] == place) origins_[number].shown_finally = place;
      }
    }
  }

  void classify(std::uint32_t number) {
    Element& element = elements_[number];
    const Origin& origin = origins_[number];
    if (origin.add == nullptr) return;  // never added, or it failed
    if (element.counted_in == nowhere) {
      element.last_absent = static_cast<std::int32_t>(reads_.size()) - 1;
    }
    const bool missed =
        element.last_absent != nowhere && element.known_at < invoked(element.last_absent);
    if (origin.lost_finally != nowhere && origin.shown_finally != nowhere) {
      ++totals_.disagreements;
      disagreements_.push_back(number);
    } else if (origin.lost_finally != nowhere ||
               (missed && element.last_present < element.last_absent)) {
      const bool is_acknowledged = origin.add->outcome == Outcome::ok;
      ++(is_acknowledged ? totals_.lost : totals_.vanished);
      is_acknowledged ? tell_lost(number, "lost") : vanished_.push_back(number);
    } else if (element.last_present > element.last_absent) {
      ++totals_.stable;
      if (missed) stale_.push_back(number);
      if (has_times(*origin.add)) totals_.latencies.push_back(latency(number));
    } else {
      ++totals_.never_read;
    }
  }

  std::int64_t invoked(std::int32_t place) const {
    return reads_[static_cast<std::size_t>(place)]->invoked_at;
  }
  Duration latency(std::uint32_t number) const {
    const Element& element = elements_[number];
    if (element.last_absent == nowhere) return Duration{};
    const Operation& missed = *reads_[static_cast<std::size_t>(element.last_absent)];
    if (missed.invoked_at < element.known_at) return Duration{};
    const Operation& known = element.known_by == nowhere
                                 ? *origins_[number].add
                                 : *reads_[static_cast<std::size_t>(element.known_by)];
    return missed.invoke_time - known.complete_time.value_or(missed.invoke_time);
  }
  Operation shown(std::int32_t place, std::uint32_t number) const {
    return projected_on(*reads_[static_cast<std::size_t>(place)], numbers_.element(number));
  }
  // How the element became known.
  std::vector<Operation> story_of(std::uint32_t number) const {
    const Origin& origin = origins_[number];
    const Operation* add = origin.add != nullptr ? origin.add : origin.failed_add;
    std::vector<Operation> operations;
    if (add != nullptr) operations.push_back(*add);
    const std::int32_t known_by = elements_[number].known_by;
    if (known_by != nowhere) operations.push_back(shown(known_by, number));
    return operations;
  }
  std::string known_words(std::uint32_t number) const {
    const Element& element = elements_[number];
    return fmt::format("element {} {}", numbers_.element(number).to_string(),
                       element.known_by == nowhere ? "was acknowledged" : "was seen");
  }

  PropertyFindings::Mark add_of(std::uint32_t number) const {
    const Operation* add = origins_[number].add;
    if (add == nullptr || add->outcome != Outcome::ok) return {};
    return {"were acknowledged by", add};
  }

  void tell_disagreement(std::uint32_t number) {
    findings_.add("disagreement", object_.key, [&] {
      const Origin& origin = origins_[number];
      std::vector<Operation> operations = story_of(number);
      operations.push_back(shown(origin.lost_finally, number));
      operations.push_back(shown(origin.shown_finally, number));
      const std::string lost =
          fmt::format("element {} is lost on {}", numbers_.element(number).to_string(),
                      who_answered(*(operations.end() - 2)));
      const std::string has = who_answered(operations.back()) + " shows it";
      return Told("final reads differ: " + lost + "; " + has, std::move(operations),
                  lost + ", " + has);
    });
  }

  void tell_lost(std::uint32_t number, std::string_view property) {
    const auto tell = [&] {
      const Element& element = elements_[number];
      std::vector<Operation> operations = story_of(number);
      if (element.last_present != nowhere) {
        operations.push_back(shown(element.last_present, number));
      }
      const std::int32_t last_word = origins_[number].lost_finally;
      if (last_word != nowhere) {
        operations.push_back(shown(last_word, number));
        return Told(fmt::format("{}, the final read of {} lacks it", known_words(number),
                                who_answered(*reads_[static_cast<std::size_t>(last_word)])),
                    std::move(operations));
      }
      operations.push_back(shown(element.last_absent, number));
      // The reads that lack it to the end began after it was known and after it was last seen.
      auto first = element.last_absent;
      while (first - 1 > element.last_present && invoked(first - 1) > element.known_at) --first;
      const auto missing = static_cast<std::uint64_t>(element.last_absent - first + 1);
      return Told(fmt::format("{}, the last {} it", known_words(number),
                              missing == 1 ? std::string("read lacks")
                                           : count_of(missing, "read") + " lack"),
                  std::move(operations));
    };
    findings_.add(property, object_.key, tell, add_of(number));
  }

  void tell_duplicated(std::uint32_t number) {
    ++totals_.duplicated;
    findings_.add("duplicated", object_.key, [&] {
      const std::int32_t place = origins_[number].doubled_in;
      Operation read = shown(place, number);
      const std::size_t copies = read.output.as_list().size();
      std::string words = fmt::format("a read of {} shows element {} {}", who_answered(read),
                                      numbers_.element(number).to_string(),
                                      copies == 2 ? "twice" : fmt::format("{} times", copies));
      std::vector<Operation> operations = story_of(number);
      operations.push_back(std::move(read));
      return Told(std::move(words), std::move(operations));
    });
  }

  // What began when the first read that shows the element had ended cannot have put it there.
  void tell_unexpected(std::uint32_t number) {
    const Origin& origin = origins_[number];
    findings_.add("unexpected", object_.key, [&] {
      const std::int32_t first = elements_[number].known_by;
      const auto had_begun = [&](const Operation* add) {
        return add != nullptr &&
               add->invoked_at < reads_[static_cast<std::size_t>(first)]->completed_at;
      };
      const Operation* add = had_begun(origin.failed_add) ? origin.failed_add : origin.add;
      const char* why = had_begun(origin.failed_add)   ? "though its add failed"
                        : origin.add != nullptr        ? "before any client began to add it"
                        : origin.failed_add != nullptr ? "which had not been added yet"
                                                       : "which was never added";
      std::vector<Operation> operations = {shown(first, number)};
      if (add != nullptr) operations.push_back(*add);
      return Told(fmt::format("{} shown element {} {}",
                              origin.unexpected_reads == 1
                                  ? "1 read has"
                                  : fmt::format("{} reads have", origin.unexpected_reads),
                              numbers_.element(number).to_string(), why),
                  std::move(operations));
    });
  }

  // The worst first; where staleness is allowed it is only counted.
  void tell_stale() {
    totals_.stale += stale_.size();
    if (!options_.linearizable) return;
    const auto shown_first = stale_.begin() + static_cast<std::ptrdiff_t>(std::min(
                                                  stale_.size(), PropertyFindings::kept_of_each));
    std::partial_sort(stale_.begin(), shown_first, stale_.end(),
                      [&](std::uint32_t a, std::uint32_t b) {
                        const Duration of_a = latency(a), of_b = latency(b);
                        return of_a != of_b ? of_a > of_b : a < b;
                      });
    for (const std::uint32_t number : stale_) {
      const std::int32_t place = elements_[number].last_absent;
      const Operation& missed = *reads_[static_cast<std::size_t>(place)];
      const auto tell = [&] {
        std::vector<Operation> operations = story_of(number);
        operations.push_back(shown(place, number));
        return Told(fmt::format("{}, a read that began {} lacks it", known_words(number),
                                how_much_later(missed, latency(number))),
                    std::move(operations));
      };
      findings_.add("stale", object_.key, tell, {"are missing from reads of", &missed});
    }
  }

  const ObjectOperations& object_;
  const SetFullOptions& options_;
  PropertyFindings& findings_;
  SetTotals& totals_;
  ElementNumbers numbers_;
  std::vector<Element> elements_;
  std::vector<Origin> origins_;  // of each element
  Reads reads_;
  std::vector<std::uint32_t> stale_, vanished_, disagreements_;
};

std::vector<std::pair<std::string, std::string>> statistics_of(const SetTotals& totals) {
  return {{"adds", std::to_string(totals.adds)},
          {"reads", std::to_string(totals.reads)},
          {"acknowledged", std::to_string(totals.acknowledged)},
          {"stable", std::to_string(totals.stable)},
          {"lost", std::to_string(totals.lost)},
          {"vanished", std::to_string(totals.vanished)},
          {"disagreements", std::to_string(totals.disagreements)},
          {"never read", std::to_string(totals.never_read)},
          {"stale", std::to_string(totals.stale)},
          {"duplicated", std::to_string(totals.duplicated)}};
}

class SetFullChecker final : public Checker {
 public:
  explicit SetFullChecker(const SetFullOptions& options) : options_(options) {}
  std::string name() const override { return "set-full"; }

  Verdict check(const History& history, const CheckBudget&) const override {
    PropertyFindings findings;
    findings.reads_are_projected();
    findings.stand_alone_for(options_.linearizable ? "set-full promise=linearizable" : "set-full");
    SetTotals totals;
    for (const ObjectOperations& object : objects_of(history)) {
      OneSet(object, options_, findings, totals).judge();
    }
    if (totals.stable == 0) {
      findings.leave_open(totals.reads == 0 ? "no read succeeded, so nothing shows what was kept"
                                            : "no read confirmed that any element was kept");
    }
    Verdict verdict =
        std::move(findings).verdict(name(), "element by element", statistics_of(totals));
    add_times_until_visible(std::move(totals.latencies), verdict);
    return verdict;
  }

 private:
  SetFullOptions options_;
};

}  // namespace

std::unique_ptr<Checker> make_set_full_checker(const SetFullOptions& options) {
  return std::make_unique<SetFullChecker>(options);
}

}  // namespace faultrig
