#include "checkers/rules/rule.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "checkers/strings.hpp"

namespace faultrig {
namespace {

constexpr const char* examples =
    "rules look like these: `became_leader: one node per term`, `granted: token grows per lock`, "
    "`promised: ballot never falls per node`, `committed: after appended by a majority with the "
    "same index`, `asked: then answered within 2s with the same id`, `became_leader: last reaches "
    "index of committed with a lower term`, `panicked: never`";

// The words of a rule from the left to the right; commas are spaces.
class RuleTokens {
 public:
  explicit RuleTokens(std::string_view text) : text_(text) {
    std::string word;
    for (const char c : text) {
      if (c != ' ' && c != '\t' && c != ',') {
        word += c;
      } else if (!word.empty()) {
        words_.push_back(std::exchange(word, {}));
      }
    }
    if (!word.empty()) words_.push_back(word);
  }

  bool is_at_end() const { return next_ == words_.size(); }
  // Takes these words if they come next.
  bool takes(const std::vector<std::string_view>& words) {
    if (words_.size() - next_ < words.size() ||
        !std::equal(words.begin(), words.end(), words_.begin() + static_cast<long>(next_))) {
      return false;
    }
    next_ += words.size();
    return true;
  }
  std::string take(const char* what) {
    if (is_at_end()) throw RuleError(fmt::format("`{}` ends too early: expected {}", text_, what));
    return words_[next_++];
  }
  void expect_end() const {
    if (is_at_end()) return;
    throw RuleError(
        fmt::format("`{}`: `{}` is not valid there; {}", text_, words_[next_], examples));
  }

 private:
  std::string text_;
  std::vector<std::string> words_;
  std::size_t next_ = 0;
};

std::vector<std::string> take_events(RuleTokens& words) {
  std::vector<std::string> events = {words.take("the name of an event")};
  while (words.takes({"or"})) events.push_back(words.take("the name of an event"));
  return events;
}

// What is left: fields, with commas or `and` between them.
std::vector<std::string> take_fields(RuleTokens& words) {
  std::vector<std::string> fields;
  do {
    fields.push_back(words.take("the name of a field"));
    words.takes({"and"});
  } while (!words.is_at_end());
  return fields;
}

std::vector<std::string> take_keys(RuleTokens& words,
                                   const std::vector<std::string_view>& opening) {
  return words.takes(opening) ? take_fields(words) : std::vector<std::string>();
}

// "2s", "500ms".
Duration take_time(RuleTokens& words) {
  const std::string text = words.take("a time such as 2s");
  std::int64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, number);
  const std::string_view unit(rest, end);
  constexpr std::int64_t longest = 86'400'000;
  if (error == std::errc() && number > 0 && number <= longest) {
    if (unit == "ms") return std::chrono::milliseconds(number);
    if (unit == "s" && number <= longest / 1'000) return std::chrono::seconds(number);
  }
  throw RuleError(fmt::format(
      "`{}` is not a valid duration: use a value such as 500ms or 2s, up to one day", text));
}

// "index of committed".
void read_other_field(RuleTokens& words, Rule& rule) {
  rule.other_field = words.take("the name of a field");
  if (!words.takes({"of"})) {
    throw RuleError(
        fmt::format("`{}` does not say which event `{}` belongs to", rule.text, rule.other_field));
  }
  rule.others = take_events(words);
}

// "reaches index of committed with a lower term".
void read_reach(RuleTokens& words, Rule& rule) {
  rule.form = Rule::Form::reaches;
  read_other_field(words, rule);
  if (!words.takes({"with", "a", "lower"})) {
    throw RuleError(fmt::format("`{}` needs a field name after `with a lower`", rule.text));
  }
  rule.order = words.take("the name of a field");
}

void read_speakers(RuleTokens& words, Rule& rule) {
  if (words.takes({"by", "a", "majority"})) {
    rule.quorum = Rule::Quorum::majority;
  } else if (words.takes({"by", "half", "of", "the", "others"})) {
    rule.quorum = Rule::Quorum::half_of_others;
  } else if (words.takes({"by", "all"})) {
    rule.quorum = Rule::Quorum::listed;
    rule.list = words.take("the field that names them");
  }
}

void read_claim(RuleTokens& words, Rule& rule) {
  if (words.takes({"after"})) {
    rule.form = Rule::Form::after;
    rule.others = take_events(words);
    read_speakers(words, rule);
    rule.keys = take_keys(words, {"with", "the", "same"});
  } else if (words.takes({"then"})) {
    rule.form = Rule::Form::then;
    rule.others = take_events(words);
    if (!words.takes({"within"})) {
      throw RuleError(fmt::format("`{}` needs a time limit, such as `within 2s`", rule.text));
    }
    rule.within = take_time(words);
    rule.counts_from_healing = words.takes({"of", "healing"});
    rule.keys = take_keys(words, {"with", "the", "same"});
  } else if (words.takes({"one"})) {
    rule.field = words.take("the name of a field");
    rule.keys = take_keys(words, {"per"});
  } else {
    rule.field = words.take("the name of a field");
    if (rule.field == "never" && words.is_at_end()) {
      rule.form = Rule::Form::never;
      rule.field.clear();
    } else if (words.takes({"grows"})) {
      rule.form = Rule::Form::grows;
    } else if (words.takes({"never", "falls"})) {
      rule.form = Rule::Form::never_falls;
    } else if (words.takes({"reaches"})) {
      read_reach(words, rule);
    } else if (words.takes({"never", "passes"})) {
      rule.form = Rule::Form::never_passes;
      read_other_field(words, rule);
    } else {
      throw RuleError(fmt::format("`{}` does not state a condition on `{}`; {}", rule.text,
                                  rule.field, examples));
    }
    rule.keys = take_keys(words, {"per"});
  }
}

struct NamedRule {
  const char *set, *name, *text;
};

// Sources: D. Ongaro, J. Ousterhout, "In Search of an Understandable Consensus Algorithm", Figure
// 3; L. Lamport, "Paxos Made Simple"; J. Gray, "Notes on Data Base Operating Systems" (two-phase
// commit); M. Burrows, "The Chubby lock service" (sequencers).
constexpr NamedRule named_rules[] = {
    {"raft", "one leader a term", "became_leader or proposed: one node per term"},
    {"raft", "one vote a term", "voted: one candidate per term, node"},
    {"raft", "votes are remembered", "voted: term never falls per node"},
    {"raft", "one entry at an index", "applied: one value per index"},
    {"paxos", "one value a ballot", "accepted: one value per slot, ballot"},
    {"paxos", "promises are remembered", "promised: ballot never falls per node"},
    {"paxos", "one value a slot", "chosen: one value per slot"},
    {"primary-backup", "one primary a view", "became_primary: one node per view"},
    {"primary-backup", "views are remembered", "became_primary: view never falls per node"},
    {"two-phase-commit", "one decision", "decided: one decision per transaction"},
    {"two-phase-commit", "one vote", "voted: one vote per transaction, node"},
    {"lock", "tokens grow", "granted: token grows per lock"},
    {"membership", "one configuration a number", "installed: one members per configuration"},
    {"membership", "configurations go on", "installed: configuration never falls per node"},
    {"raft", "leaders only append", "proposed: index grows per term"},
    {"raft", "equal logs", "appended: one value per index, term"},
    {"raft", "equal logs before an entry", "appended: one previous per index, term"},
    {"raft", "leaders have what was committed",
     "became_leader: last reaches index of committed with a lower term"},
    // Section 5.4.2 as well: `term` is that of the leader, so an older entry is not what counts.
    {"raft", "a majority has what counts",
     "counted: after appended by half of the others with the same index, term"},
    {"raft", "a majority elects",
     "became_leader: after voted by half of the others with the same term"},
    {"raft", "leaders are elected", "proposed: after became_leader with the same term, node"},
    {"raft", "nobody commits before a leader", "committed: index never passes index of counted"},
};

std::vector<std::string> all_sets() {
  std::vector<std::string> names;
  for (const NamedRule& rule : named_rules) {
    if (std::find(names.begin(), names.end(), rule.set) == names.end())
      names.emplace_back(rule.set);
  }
  return names;
}

}  // namespace

Rule read_rule(std::string_view whole) {
  Rule rule;
  if (const std::size_t mark = whole.find(" # "); mark != std::string_view::npos) {
    rule.purpose = strings::trim(whole.substr(mark + 3), " ");
    whole = whole.substr(0, mark);
  }
  rule.text = rule.name = whole;
  std::string_view text = whole;
  if (const std::size_t equals = whole.find(" = "); equals < whole.find(": ")) {
    rule.name = whole.substr(0, equals);
    rule.has_own_name = true;
    text.remove_prefix(equals + 3);
    if (rule.name.find_first_not_of(' ') == std::string::npos) {
      throw RuleError(fmt::format("`{}` has no name before `=`", whole));
    }
  }
  const std::size_t colon = text.find(": ");
  if (colon == std::string_view::npos) {
    throw RuleError(fmt::format(
        "`{}` is not a valid rule: it must start with an event name, a colon and a space; {}", text,
        examples));
  }
  RuleTokens events(text.substr(0, colon));
  rule.events = take_events(events);
  events.expect_end();
  RuleTokens claim(text.substr(colon + 2));
  read_claim(claim, rule);
  claim.expect_end();
  return rule;
}

std::vector<std::string> split_rules(std::string_view texts) {
  std::vector<std::string> parts;
  for (const std::string_view part : strings::split(texts, ';')) {
    if (const std::string_view rule = strings::trim(part, " "); !rule.empty()) {
      parts.emplace_back(rule);
    }
  }
  return parts;
}

const std::vector<std::string>& rule_set_names() {
  static const std::vector<std::string> names = all_sets();
  return names;
}

std::vector<Rule> rules_of(std::string_view text) {
  std::vector<Rule> rules;
  for (const NamedRule& named : named_rules) {
    if (text != named.set) continue;
    rules.push_back(read_rule(named.text));
    rules.back().name = fmt::format("{}: {}", named.set, named.name);
  }
  if (!rules.empty()) return rules;
  if (text.find(':') == std::string_view::npos) {
    throw RuleError(fmt::format(
        "`{}` is neither a rule set ({}) nor a rule such as `became_leader: one node per term`",
        text, fmt::join(rule_set_names(), ", ")));
  }
  return {read_rule(text)};
}

}  // namespace faultrig
