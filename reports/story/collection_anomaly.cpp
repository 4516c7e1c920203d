// What is wrong with a list, a set, a queue or a stack, told about the one or two elements that
// show it. Every pair in the core is looked at. Where values repeat a core may have thousands of
// operations, so the looks are counted, and past their limit nothing is recognised.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "reports/story/anomaly.hpp"
#include "reports/story/operation_text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

using Operations = std::vector<const Operation*>;

bool comes_before(const Operation& a, const Operation& b) {
  return a.outcome == Outcome::ok && a.completed_at < b.invoked_at;
}

bool had_begun_by_end_of(const Operation& a, const Operation& b) {
  return a.invoked_at < b.completed_at;
}

// "[1,3]", "299 elements"
std::string answer_words(const Value& output) {
  constexpr std::size_t most = 12;
  if (output.is_nil()) return "an empty result";
  if (!output.is_list() || output.as_list().size() <= most) return value_words(output);
  return fmt::format("{} elements", output.as_list().size());
}

std::string invoking(const Operation& operation) {
  const std::string argument = operation.input.is_nil() ? "" : " " + value_words(operation.input);
  return describe_invocation(operation, "invoked " + operation.f + argument);
}

class CollectionRecogniser {
 public:
  CollectionRecogniser(const NotLinearizable& evidence, std::span<const Operation> operations)
      : evidence_(evidence), object_(describe_object(evidence)) {
    for (const Operation& operation : operations) {
      if (operation.key == evidence.key) all_.push_back(&operation);
    }
    for (const Operation& operation : evidence.core) core_.push_back(&operation);
    if (all_.empty()) all_ = core_;
    for (const Operation* operation : all_) {
      if (inserts(*operation)) inserters_[operation->input].push_back(operation);
    }
    if (evidence.initial.is_list()) {
      initial_.insert(evidence.initial.as_list().begin(), evidence.initial.as_list().end());
    }
  }

  Anomaly recognise() {
    impossible_element() || came_out_twice() || came_back() || lost() || said_empty() ||
        overtaken() || wrong_order() || parted_reads();
    return found_;
  }

 private:
  static bool inserts(const Operation& operation) {
    return operation.f == "append" || operation.f == "add" || operation.f == "enqueue" ||
           operation.f == "push";
  }
  static bool takes_out(const Operation& operation) {
    return operation.f == "dequeue" || operation.f == "pop";
  }

  // Elements that an answer shows to have been inside.
  static std::span<const Value> shown_by(const Operation& operation) {
    if (operation.outcome != Outcome::ok) return {};
    if (operation.f == "read" && operation.output.is_list()) return operation.output.as_list();
    if (operation.f == "contains" && operation.output == Value(true)) return {&operation.input, 1};
    if (takes_out(operation) && !operation.output.is_nil()) return {&operation.output, 1};
    return {};
  }
  bool shows(const Operation& operation, const Value& element) {
    const std::span<const Value> shown = shown_by(operation);
    looks_ += shown.size();
    return std::find(shown.begin(), shown.end(), element) != shown.end();
  }
  // An answer that would have shown the element, had it been there.
  bool denies(const Operation& operation, const Value& element) {
    if (operation.outcome != Outcome::ok) return false;
    if (operation.f == "contains") {
      return operation.input == element && operation.output == Value(false);
    }
    return operation.f == "read" && !shows(operation, element);
  }

  // Counts one look.
  bool has_looked_enough() { return ++looks_ > max_looks; }

  const Operations& inserters_of(const Value& element) const {
    static const Operations nobody;
    const auto found = inserters_.find(element);
    return found == inserters_.end() ? nobody : found->second;
  }
  // Whether an operation, known or not, may have taken the element out.
  bool may_be_taken(const Value& element, const Operation& before) {
    looks_ += all_.size();
    return std::any_of(all_.begin(), all_.end(), [&](const Operation* operation) {
      if (operation->outcome == Outcome::fail || operation->invoked_at > before.completed_at) {
        return false;
      }
      if (operation->f == "remove") return operation->input == element;
      return takes_out(*operation) &&
             (operation->outcome == Outcome::info || operation->output == element);
    });
  }

  // The core may hold only what matters of an answer.
  const Operation& whole(const Operation& operation) const {
    const auto found = std::ranges::find(all_, operation.invoked_at, &Operation::invoked_at);
    return found == all_.end() ? operation : **found;
  }
  // "process 7 asked n2 at 4.125 s (event 8) for read and was told [1,3]"
  std::string told(const Operation& operation) const {
    return fmt::format("{} and got {}", invoking(operation), answer_words(whole(operation).output));
  }

  Sentence answer_of(const Operation& witness) const {
    return {capital(told(witness)) + ".", {witness.invoked_at}};
  }

  bool report(Shape shape, std::string title, std::vector<Sentence> sentences,
              const Operation& culprit) {
    found_ = anomaly_of(shape, std::move(title), std::move(sentences), culprit);
    return true;
  }

  bool impossible_element() {
    for (const Operation* witness : core_) {
      for (const Value& element : shown_by(*witness)) {
        const Operations& inserters = inserters_of(element);
        const bool is_explained = std::ranges::any_of(inserters, [&](const Operation* each) {
          return each->outcome != Outcome::fail && had_begun_by_end_of(*each, *witness);
        });
        if (is_explained || initial_.contains(element)) continue;
        return impossible(*witness, element, inserters);
      }
    }
    return false;
  }

  bool impossible(const Operation& witness, const Value& element, Operations inserters) {
    const std::string what = value_words(element);
    // What began when the answer had been given can have no part in it.
    const auto in_time =
        std::partition(inserters.begin(), inserters.end(),
                       [&](const Operation* each) { return had_begun_by_end_of(*each, witness); });
    const auto happened = [](const Operation* each) { return each->outcome != Outcome::fail; };
    if (inserters.begin() != in_time) {
      return report(Shape::failed_write, "An operation that was reported as failed took effect",
                    {outcome_sentence(*inserters.front()), answer_of(witness)}, witness);
    }
    const auto later = std::find_if(in_time, inserters.end(), happened);
    if (later != inserters.end()) {
      return report(Shape::future_value, "An element from the future",
                    {answer_of(witness),
                     {fmt::format("The first {} of {} was not invoked until later{}.", (*later)->f,
                                  what, invocation_time_text(**later)),
                      {(*later)->invoked_at}}},
                    witness);
    }
    std::vector<Sentence> sentences = {
        answer_of(witness),
        fmt::format("{} inserted {} into {}.",
                    inserters.empty() ? "No client ever" : "At that point, no client had", what,
                    object_)};
    std::vector<Value> inserted;
    for (const Operation* operation : all_) {
      if (inserts(*operation)) inserted.push_back(operation->input);
    }
    const std::string twin = difference_in_type(element, inserted);
    if (!twin.empty()) sentences.push_back(twin);
    return report(Shape::phantom_value, "An element that was never inserted", std::move(sentences),
                  witness);
  }

  bool came_out_twice() {
    for (const Operation* first : core_) {
      for (const Operation* second : core_) {
        if (has_looked_enough()) return false;
        if (first->invoked_at >= second->invoked_at) continue;
        if (!takes_out(*first) || !takes_out(*second) || first->output != second->output) continue;
        if (first->output.is_nil() || second->outcome != Outcome::ok) continue;
        if (inserters_of(first->output).size() != 1 || initial_.contains(first->output)) continue;
        return report(Shape::came_out_twice, "One element was removed twice",
                      {answer_of(*first),
                       answer_of(*second),
                       {fmt::format("It was inserted only once, when {}.",
                                    invoking(*inserters_of(first->output).front())),
                        {inserters_of(first->output).front()->invoked_at}}},
                      *second);
      }
    }
    return false;
  }

  // Added once, removed after that, and seen after that.
  bool came_back() {
    for (const Operation* removal : core_) {
      if (removal->f != "remove" || removal->outcome != Outcome::ok) continue;
      const Operations& inserters = inserters_of(removal->input);
      const bool all_before =
          std::all_of(inserters.begin(), inserters.end(),
                      [&](const Operation* each) { return comes_before(*each, *removal); });
      if (!all_before) continue;
      for (const Operation* witness : core_) {
        if (has_looked_enough()) return false;
        if (!comes_before(*removal, *witness) || !shows(*witness, removal->input)) continue;
        return report(
            Shape::came_back, "A removed element reappeared",
            {outcome_sentence(*removal), answer_of(*witness), "No client had inserted it again."},
            *witness);
      }
    }
    return false;
  }

  bool lost() {
    for (const Operation* insertion : core_) {
      if (!inserts(*insertion)) continue;
      const Value& element = insertion->input;
      for (const Operation* witness : core_) {
        if (has_looked_enough()) return false;
        if (!comes_before(*insertion, *witness) || !denies(*witness, element)) continue;
        if (may_be_taken(element, *witness)) continue;
        std::vector<Sentence> sentences = {
            outcome_sentence(*insertion),
            {fmt::format("{}, {}, without {}.", capital(describe_gap(*insertion, *witness)),
                         told(*witness), value_words(element)),
             {witness->invoked_at}}};
        const bool is_seen_again = std::any_of(all_.begin(), all_.end(), [&](const Operation* op) {
          return shows(*op, element) && op->invoked_at > witness->completed_at;
        });
        if (is_seen_again) sentences.emplace_back("Later responses include it again.");
        return report(is_seen_again ? Shape::stale_read : Shape::lost_element,
                      is_seen_again ? "A stale read" : "An acknowledged element is missing",
                      std::move(sentences), *witness);
      }
    }
    return false;
  }

  bool said_empty() {
    for (const Operation* witness : core_) {
      const bool says =
          takes_out(*witness) && witness->outcome == Outcome::ok && witness->output.is_nil();
      if (!says) continue;
      for (const Operation* insertion : core_) {
        if (has_looked_enough()) return false;
        if (!inserts(*insertion) || !comes_before(*insertion, *witness)) continue;
        if (may_be_taken(insertion->input, *witness)) continue;
        return report(Shape::said_empty, "An empty result from a collection that was not empty",
                      {outcome_sentence(*insertion), answer_of(*witness),
                       fmt::format("No operation can have removed {} before that.",
                                   value_words(insertion->input))},
                      *witness);
      }
    }
    return false;
  }

  bool overtaken() {
    if (evidence_.model != "fifo-queue") return false;
    for (const Operation* first : core_) {
      for (const Operation* second : core_) {
        if (has_looked_enough()) return false;
        if (!inserts(*first) || !inserts(*second) || !comes_before(*first, *second)) continue;
        for (const Operation* removal : core_) {
          if (has_looked_enough()) return false;
          if (!takes_out(*removal) || !shows(*removal, second->input)) continue;
          if (may_be_taken(first->input, *removal)) continue;
          return report(Shape::overtaken, "A later element was dequeued before an earlier one",
                        {outcome_sentence(*first),
                         {fmt::format("After that, {}.", invoking(*second)), {second->invoked_at}},
                         {fmt::format("{}, while {} was still in the queue.",
                                      capital(told(*removal)), value_words(first->input)),
                          {removal->invoked_at}}},
                        *removal);
        }
      }
    }
    return false;
  }

  // A list is out of order when b stands before a though a was acknowledged before b was sent, or
  // when two reads differ. Equal elements cannot be told apart, so they show no order.
  bool wrong_order() {
    if (evidence_.model != "list") return false;
    for (const Operation* witness : core_) {
      Value::List shown;
      for (const Value& element : shown_by(*witness)) {
        if (has_looked_enough()) return false;
        if (is_only_one(element)) shown.push_back(element);
      }
      for (std::size_t i = 0; i < shown.size(); ++i) {
        for (std::size_t j = i + 1; j < shown.size(); ++j) {
          if (has_looked_enough()) return false;
          if (shown[i] == shown[j]) continue;
          if (tells_order(*witness, shown[i], shown[j])) return true;
        }
      }
    }
    return false;
  }

  bool is_only_one(const Value& element) const {
    return inserters_of(element).size() + initial_.count(element) == 1;
  }

  bool tells_order(const Operation& witness, const Value& before, const Value& after) {
    const Operations& first = inserters_of(after);
    const Operations& second = inserters_of(before);
    if (first.size() == 1 && second.size() == 1 && comes_before(*first.front(), *second.front())) {
      return report(Shape::wrong_order, "Two elements in an impossible order",
                    {outcome_sentence(*first.front()),
                     outcome_sentence(*second.front()),
                     {fmt::format("Yet {} comes before {}: {}.", value_words(before),
                                  value_words(after), told(witness)),
                      {witness.invoked_at}}},
                    witness);
    }
    for (const Operation* other : core_) {
      const std::span<const Value> shown = shown_by(*other);
      looks_ += 1 + shown.size();
      const auto a = std::find(shown.begin(), shown.end(), after);
      const auto b = std::find(shown.begin(), shown.end(), before);
      if (other == &witness || a == shown.end() || b == shown.end() || b < a) continue;
      return report(
          Shape::wrong_order, "Two reads disagree on the order of elements",
          {answer_of(witness), answer_of(*other),
           fmt::format("One read lists {} before {}, and the other lists them in reverse.",
                       value_words(before), value_words(after))},
          witness);
    }
    return false;
  }

  // A list only grows, so of two answers one begins with the other.
  bool parted_reads() {
    if (evidence_.model != "list") return false;
    const Operation* longest = nullptr;
    for (const Operation* read : core_) {
      if (read->f != "read" || has_looked_enough()) continue;
      looks_ += all_.size();
      const auto before = longest == nullptr ? std::span<const Value>() : shown_by(*longest);
      const std::span<const Value> now = shown_by(whole(*read));
      const auto [one, other] = std::ranges::mismatch(before, now);
      if (one == before.end()) longest = &whole(*read);
      if (one == before.end() || other == now.end()) continue;
      return report(Shape::wrong_order, "Two reads disagree on an element",
                    {answer_of(*longest), answer_of(*read),
                     fmt::format("Element number {} is {} in the first and {} in the second.",
                                 one - before.begin() + 1, value_words(*one), value_words(*other))},
                    *read);
    }
    return false;
  }

  static constexpr std::size_t max_looks = 10'000'000;  // about a tenth of a second

  const NotLinearizable& evidence_;
  std::string object_;
  Operations all_;   // on the key
  Operations core_;  // by invocation
  std::map<Value, Operations> inserters_;
  std::multiset<Value> initial_;
  std::size_t looks_ = 0;
  Anomaly found_;
};

bool is_collection(const std::string& model) {
  return model == "list" || model == "set" || model == "fifo-queue" || model == "unordered-queue" ||
         model == "stack";
}

}  // namespace

Anomaly classify_collection_anomaly(const NotLinearizable& evidence,
                                    std::span<const Operation> operations) {
  if (!is_collection(evidence.model)) return {};
  return CollectionRecogniser(evidence, operations).recognise();
}

}  // namespace faultrig
