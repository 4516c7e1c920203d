#include "checkers/rules/rule_sets.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace faultrig {
namespace {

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
