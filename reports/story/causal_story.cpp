// Explains a violation of causal consistency: the writes and reads step by step, and why some must
// precede others. The accompanying drawing has a row for each step.
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "reports/story/advice.hpp"
#include "reports/story/anomaly.hpp"
#include "reports/story/chapters.hpp"
#include "reports/story/operation_text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

using CausalReason = NotCausal::Reason;

constexpr std::size_t max_per_file = 60;  // in a file
constexpr std::size_t max_reported = 24;  // as many as are drawn
constexpr std::size_t longest_briefly = 80;
constexpr std::size_t longest_reasoning = 2000;

std::string number_of(std::size_t index) { return fmt::format("#{}", index + 1); }
std::string in_brief(const Value& value) { return shown(value_words(value), longest_briefly); }
std::string nothing_or(const Value& value) { return value.is_nil() ? "nothing" : in_brief(value); }

// Somebody read a value although a newer one of that key was in his past.
struct WentBack {
  const Operation* read;
  const Operation* newer;
  std::vector<std::size_t> path;  // links from the newer write to the read
};

bool is_forced(const NotCausal::Link& link) {
  return link.reason == CausalReason::conflict_order || link.reason == CausalReason::initial_value;
}

// The only link of the cycle that nobody saw, but that an answer forces; it comes last.
std::optional<WentBack> went_back(const NotCausal& evidence) {
  const auto count = std::ranges::count_if(
      evidence.cycle, [&](std::size_t place) { return is_forced(evidence.links[place]); });
  if (count != 1 || !is_forced(evidence.links[evidence.cycle.back()])) return std::nullopt;
  const NotCausal::Link& last = evidence.links[evidence.cycle.back()];
  if (last.reason == CausalReason::initial_value) {
    return WentBack{&evidence.operations[last.from],
                    &evidence.operations[last.to],
                    {evidence.cycle.begin(), evidence.cycle.end() - 1}};
  }
  if (std::ranges::any_of(last.premise,
                          [&](std::size_t place) { return is_forced(evidence.links[place]); })) {
    return std::nullopt;
  }
  return WentBack{&evidence.operations[*last.read], &evidence.operations[last.from], last.premise};
}

// Two writes of which each is newer for somebody.
struct Quarrel {
  const NotCausal::Link* one;
  const NotCausal::Link* other;
};

std::optional<Quarrel> quarrel_in(const NotCausal& evidence) {
  if (evidence.cycle.size() != 2) return std::nullopt;
  const Quarrel quarrel{&evidence.links[evidence.cycle[0]], &evidence.links[evidence.cycle[1]]};
  const bool both = quarrel.one->reason == CausalReason::conflict_order &&
                    quarrel.other->reason == CausalReason::conflict_order;
  return both ? std::optional(quarrel) : std::nullopt;
}

// What a client missed: a write before one that he had seen, one that he had seen, or his own.
std::string missed_words(const NotCausal& evidence, const WentBack& back) {
  const std::string newer = in_brief(back.newer->input);
  const std::string got = nothing_or(back.read->output);
  const Operation* seen = nullptr;
  for (const std::size_t place : back.path) {
    const NotCausal::Link& link = evidence.links[place];
    const bool is_his = evidence.operations[link.to].process == back.read->process;
    if (link.reason == CausalReason::reads_from && is_his) seen = &evidence.operations[link.from];
  }
  if (seen == nullptr) return fmt::format("A client did not see its own write {}", newer);
  if (seen == back.newer) return fmt::format("A client saw {}, and later {} again", newer, got);
  return fmt::format("A client saw write {} but not the earlier write {}", in_brief(seen->input),
                     newer);
}

std::string baseless_words(const NotCausal& evidence) {
  const auto read = std::ranges::find(evidence.operations, Outcome::ok, &Operation::outcome);
  if (read == evidence.operations.end()) return "";
  return fmt::format("A client saw {}, {}", in_brief(read->output),
                     evidence.operations.size() > 1 ? "whose write was reported as failed"
                                                    : "which was never written");
}

// "3.210 s: process 16 wrote 394 to key 1 on n2"
std::string did_words(const Operation& operation) {
  const bool is_known = operation.outcome == Outcome::ok;
  const std::string where =
      (operation.key ? fmt::format(" {} key {}", only_reads(operation) ? "from" : "to",
                                   in_brief(*operation.key))
                     : "") +
      (operation.node.empty() ? "" : " on " + shown(operation.node, longest_briefly));
  std::string text = fmt::format(
      "process {} {} {}{}", shown(process_name(operation), longest_briefly),
      only_reads(operation) ? "read" : "wrote",
      only_reads(operation) ? nothing_or(operation.output) : in_brief(operation.input), where);
  if (!is_known) {
    text += operation.outcome == Outcome::fail ? ", which was reported as failed"
                                               : ", and got no response";
  }
  return has_times(operation) ? fmt::format("{}: {}", seconds(operation.invoke_time), text)
                              : fmt::format("{} ({})", capital(text), invocation_place(operation));
}

// The reasons why some steps come before others; each line knows its operations.
class Reasoning {
 public:
  explicit Reasoning(const NotCausal& evidence) : evidence_(evidence) {}

  std::vector<Sentence> lines() {
    std::vector<std::size_t> seen;  // links of the cycle that clients saw
    for (const std::size_t place : evidence_.cycle) {
      if (!is_forced(evidence_.links[place])) {
        seen.push_back(place);
        continue;
      }
      if (!seen.empty()) add(seen, replaced_words(seen));
      seen.clear();
      explain(place);
    }
    // Premises rest on further links, each of which has its own.
    for (std::size_t i = 0; i < open_.size(); ++i) explain(open_[i]);
    return std::move(lines_);
  }

 private:
  void explain(std::size_t place) {
    const NotCausal::Link& link = evidence_.links[place];
    if (!is_forced(link) || !told_.insert(place).second) return;
    if (!link.premise.empty()) return add(link.premise, answer_words(link));
    if (!went_back(evidence_)) add({place}, "");  // else the line before has said it
  }

  const Operation& operation(std::size_t index) const { return evidence_.operations[index]; }

  // "Step 3 came before step 6: process 16 did 3, then 4; 5 read what 4 wrote."
  void add(const std::vector<std::size_t>& path, const std::string& so) {
    const std::size_t first = evidence_.links[path.front()].from;
    const std::size_t last = evidence_.links[path.back()].to;
    std::string text = fmt::format("Step {} came before step {}: ", first + 1, last + 1);
    std::vector<std::int64_t> events = {operation(first).invoked_at};
    for (std::size_t i = 0; i < path.size(); ++i) {
      const NotCausal::Link& link = evidence_.links[path[i]];
      open_.push_back(path[i]);
      const bool goes_on = link.reason == CausalReason::session_order && i > 0 &&
                           evidence_.links[path[i - 1]].reason == CausalReason::session_order;
      text += goes_on  ? fmt::format(", then {}", link.to + 1)
              : i == 0 ? link_words(link)
                       : "; " + link_words(link);
      events.push_back(operation(link.to).invoked_at);
    }
    lines_.push_back(
        {shown(text + (so.empty() ? "." : ". " + so), longest_reasoning), std::move(events)});
  }

  std::string link_words(const NotCausal::Link& link) const {
    const std::size_t from = link.from + 1, to = link.to + 1;
    switch (link.reason) {
      case CausalReason::session_order:
        return fmt::format("process {} did {}, then {}",
                           shown(process_name(operation(link.from)), longest_briefly), from, to);
      case CausalReason::reads_from:
        return fmt::format("{} read what {} wrote", to, from);
      case CausalReason::conflict_order:
        return fmt::format("{} replaced {}, as {} shows", to, from,
                           link.read.value_or(link.to) + 1);
      case CausalReason::initial_value:
        return fmt::format("{} did not yet see {}", from, to);
    }
    return "";
  }

  // After links from an older write to a newer one, or from a write to a read of its key.
  std::string replaced_words(const std::vector<std::size_t>& path) const {
    const Operation& from = operation(evidence_.links[path.front()].from);
    const Operation& to = operation(evidence_.links[path.back()].to);
    if (only_reads(from) || from.key != to.key) return "";
    if (only_reads(to)) return must_find(from, nothing_or(to.output));
    return fmt::format("So {} replaced {}.", in_brief(to.input), in_brief(from.input));
  }

  // What the answer at the end of a premise means: it is too old, or it is the newer one.
  std::string answer_words(const NotCausal::Link& link) const {
    const std::string got = in_brief(operation(link.to).input);
    return went_back(evidence_) ? must_find(operation(link.from), got)
                                : fmt::format("That read returned {0}, so {0} replaced {1}.", got,
                                              in_brief(operation(link.from).input));
  }

  static std::string must_find(const Operation& write, const std::string& found) {
    return fmt::format("So that read must return {} or a later value, not {}.",
                       in_brief(write.input), found);
  }

  const NotCausal& evidence_;
  std::vector<Sentence> lines_;
  std::vector<std::size_t> open_;  // links that lines use
  std::set<std::size_t> told_;     // conflict orders that have a line
};

// Arrows for what clients did and saw, and for what they should have seen.
std::vector<OrderEdge> ties_of(const NotCausal& evidence) {
  std::vector<OrderEdge> ties;
  const auto add = [&](std::size_t from, std::size_t to, OrderEdge::Kind kind) {
    const OrderEdge tie{evidence.operations[from].invoked_at, evidence.operations[to].invoked_at,
                        kind};
    if (std::ranges::find(ties, tie) == ties.end()) ties.push_back(tie);
  };
  for (const NotCausal::Link& link : evidence.links) {
    switch (link.reason) {
      case CausalReason::session_order:
        add(link.from, link.to, OrderEdge::Kind::same_process);
        break;
      case CausalReason::reads_from:
        add(link.from, link.to, OrderEdge::Kind::read_it);
        break;
      case CausalReason::conflict_order:
        add(link.to, link.read.value_or(link.to), OrderEdge::Kind::read_it);
        add(link.from, link.read.value_or(link.to), OrderEdge::Kind::missed_it);
        break;
      case CausalReason::initial_value:
        add(link.to, link.from, OrderEdge::Kind::missed_it);
        break;
    }
  }
  return ties;
}

std::string causal_headline(const Verdict& verdict, const NotCausal& evidence) {
  if (evidence.cycle.empty()) return baseless_words(evidence);
  if (const std::optional<WentBack> back = went_back(evidence)) {
    const std::string& node = back->read->node;
    return missed_words(evidence, *back) +
           (node.empty() ? "" : ", on " + shown(node, longest_briefly));
  }
  if (const std::optional<Quarrel> quarrel = quarrel_in(evidence)) {
    const Operation& one = evidence.operations[quarrel->one->to];
    const Operation& other = evidence.operations[quarrel->other->to];
    const bool is_one_client = evidence.operations[*quarrel->one->read].process ==
                               evidence.operations[*quarrel->other->read].process;
    return fmt::format("{} writes {} and {} in {}",
                       is_one_client ? "A client saw" : "Two clients saw", in_brief(one.input),
                       in_brief(other.input),
                       is_one_client ? "one order, then in the other" : "opposite orders");
  }
  return fmt::format(
      "No order of {} operations explains the responses that clients received: {} is violated",
      evidence.operations.size(), verdict.checker);
}

// Those from the write that was missed on; what was before only says that it was the newer one.
std::span<const Operation> since_missed(const NotCausal& evidence,
                                        const std::vector<OrderEdge>& ties) {
  const std::span<const Operation> all = evidence.operations;
  const auto missed = std::ranges::find(ties, OrderEdge::Kind::missed_it, &OrderEdge::kind);
  if (missed == ties.end()) return all;
  const auto since = std::ranges::find(all, missed->from, &Operation::invoked_at);
  return all.subspan(static_cast<std::size_t>(since - all.begin()));
}

}  // namespace

void explain_evidence(const NotCausal& evidence, const Verdict& verdict, const Report& report,
                      Chapter& chapter) {
  chapter.headline = causal_headline(verdict, evidence);
  chapter.likely_cause = likely_cause_of_causal_anomaly();
  chapter.operations = evidence.operations;
  chapter.label_prefix = "#";
  const bool has_many_keys = std::ranges::any_of(evidence.operations, [&](const Operation& each) {
    return each.key != evidence.operations.front().key;
  });
  for (const Operation& operation : evidence.operations) {
    chapter.steps.push_back({did_words(operation) + ".", {operation.invoked_at}});
    if (!has_many_keys || !operation.key) continue;
    chapter.labels[operation.invoked_at] =
        fmt::format("{} (key {})", operation_words(operation), in_brief(*operation.key));
  }
  keep_first(max_reported, chapter.steps);
  chapter.order_edges = ties_of(evidence);
  chapter.why_invalid = Reasoning(evidence).lines();
  if (const std::optional<WentBack> back = went_back(evidence)) {
    chapter.impossible = back->read->invoked_at;
  } else {
    chapter.why_invalid.push_back(
        {evidence.cycle.empty() ? baseless_words(evidence) + "."
         : quarrel_in(evidence) ? "Each would have to replace the other, which no order allows."
                                : "So each would have to come before itself.",
         indices_of(evidence.operations)});
  }
  if (report.record != nullptr) {
    chapter.faults = active_faults(*report.record, since_missed(evidence, chapter.order_edges));
  }
  DetailSection broken{"Guarantees violated"};
  for (const std::string& reason : verdict.reasons) broken.items.emplace_back(reason);
  chapter.details.push_back(std::move(broken));
  if (evidence.operations.size() <= max_per_file) {
    chapter.details.push_back(timeline_section(drawn_contradiction(evidence)));
  }
}

std::string_view to_string(NotCausal::Reason reason) {
  switch (reason) {
    case CausalReason::session_order:
      return "session-order";
    case CausalReason::reads_from:
      return "reads-from";
    case CausalReason::conflict_order:
      return "conflict-order";
    case CausalReason::initial_value:
      return "initial-value";
  }
  return "";
}

std::string reason_words(const NotCausal& evidence, const NotCausal::Link& link) {
  const std::string from = number_of(link.from), to = number_of(link.to);
  switch (link.reason) {
    case CausalReason::session_order:
      return fmt::format("process {} did one, then the other",
                         process_name(evidence.operations[link.from]));
    case CausalReason::reads_from:
      return fmt::format("{} returned what {} wrote", to, from);
    case CausalReason::conflict_order:
      return fmt::format(
          "{} returned what {} wrote, although {}, another write to the key, preceded it",
          number_of(link.read.value_or(link.to)), to, from);
    case CausalReason::initial_value:
      return fmt::format("{} returned the initial value, so no write to the key preceded it", from);
  }
  return "";
}

std::string drawn_contradiction(const NotCausal& evidence) {
  if (evidence.operations.size() > max_per_file) return "";
  std::string head = "check " + evidence.promise;
  if (!evidence.initial.is_nil()) head += " initial=" + evidence.initial.to_string();
  return draw_test_case(head, evidence.operations);
}

}  // namespace faultrig
