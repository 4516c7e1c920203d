#include "experiment/status_checker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "harness/crash/error_lines.hpp"
#include "harness/plain_log_line.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::string_view status_prefix = "faultrig: status ";  // see live/node/node_life.hpp
constexpr std::size_t max_kept_votes = 1'000, max_kept_states = 50'000, max_quoted_bytes = 240;
constexpr std::uint64_t min_states_to_doubt = 6;
// Logs are read every 100 ms, and an election takes longer than this.
constexpr Duration max_replay_time = std::chrono::milliseconds(250);

std::optional<LogExpression> expression_if_given(const std::string& text) {
  return text.empty() ? std::nullopt : std::optional(LogExpression(text));
}

// JSON has no large integers, so some systems send them as strings.
std::optional<std::int64_t> integer_field(const Value& fields, std::string_view name) {
  const Value* const field = fields.find(name);
  if (field != nullptr && field->is_string()) return whole<std::int64_t>(field->as_string());
  if (field != nullptr && field->is_integer()) return field->as_integer();
  return std::nullopt;
}

Value group_in(const Value& fields) {
  const Value* const group = fields.find("group");
  return group == nullptr ? Value() : *group;
}

std::string of_group(const Value& fields) {
  return group_in(fields).is_nil() ? "" : " of group " + value_words(group_in(fields));
}

// The group named `term`, or else the first group.
std::optional<std::int64_t> term_in(const LogExpression& pattern, const Value& fields,
                                    const std::string& line) {
  if (fields.find("term") != nullptr) return integer_field(fields, "term");
  return fields.find("group") == nullptr ? pattern.exact_integer_in(line) : std::nullopt;
}

// A system whose first node is 0 loses the votes for that node, which is safe.
bool means_no_vote(const Value& vote) {
  if (vote.is_integer()) return vote.as_integer() <= 0;
  if (!vote.is_string()) return true;
  for (const char* none : {"", "none", "None", "null", "nil", "<nil>"}) {
    if (vote.as_string() == none) return true;
  }
  return false;
}

// A node may grant any number of pre-votes, and refuse any number of candidates.
bool is_about_no_real_vote(const std::string& line) {
  static const LogExpression pre_vote(R"([Pp][Rr][Ee][-_ ]?[Vv][Oo][Tt])");
  static const LogExpression no_pre_vote(R"([Pp]re[-_ ]?[Vv]ote"?[ =:]+(?:[Ff]alse|0)\b)");
  static const LogExpression refusal(
      R"(\b(?:[Rr]eject(?:ed|ing|s)|[Dd]en(?:ied|ying|ies)|[Rr]efus(?:ed|ing|es))\b(?:[^=:"]|$)|)"
      R"([Nn]ot grant|[Gg]ranted"?[ =:]+(?:[Ff]alse|0)\b)");
  return (pre_vote.matches_line(line) && !no_pre_vote.matches_line(line)) ||
         refusal.matches_line(line);
}

// Hides the terms of log entries, such as "logterm: 1", from a pattern for the node's own term.
std::string without_entry_terms(std::string line) {
  const std::string lower = strings::lower_case(line);
  for (std::size_t at = lower.find("term"); at != std::string::npos;
       at = lower.find("term", at + 1)) {
    const std::string_view before = strings::trim_end(std::string_view(lower).substr(0, at), "_-");
    if (before.ends_with("log") || before.ends_with("last") || before.ends_with("prev") ||
        before.ends_with("snapshot") || before.ends_with("included")) {
      line.replace(at, 4, "____");
    }
  }
  return line;
}

// Whether a lower term seems to be that of a log entry: its line speaks of one, and is not of the
// kind that gave the node's term before.
bool is_about_entry(const std::string& line, const std::string& earlier_line) {
  const std::string text = strings::lower_case(line);
  return strings::contains_any(text, {"entry", "entries", "index", "appl", "commit", "append",
                                      "replay", "truncat"}) &&
         !strings::contains_any(text, {"follower", "candidate", "current", "term is", "now"}) &&
         line_signature(line) != line_signature(earlier_line);
}

bool begins_with_unit(std::string_view text) {
  constexpr std::string_view units[] = {"ns", "us",  "ms", "s",   "sec",   "seconds", "millis",
                                        "kb", "kib", "mb", "mib", "bytes", "%"};
  if (text.starts_with(' ')) text.remove_prefix(1);
  const std::string word = strings::lower_case(text.substr(0, text.find_first_of(" ,;.)]}\"")));
  return strings::is_among(word, units);
}

// A word that describes an election, and so is not the name of a candidate.
bool is_election_word(const Value& vote) {
  constexpr std::string_view words[] = {"follower", "candidate", "leader", "election",
                                        "vote",     "self",      "myself", "itself",
                                        "me",       "node",      "peer"};
  return vote.is_string() && strings::is_among(strings::lower_case(vote.as_string()), words);
}

}  // namespace

std::string describe_partial_number(const std::string& logged, std::int64_t number) {
  constexpr std::string_view digits = "0123456789";
  std::string storage;
  const std::string_view line = plain_log_line(logged, storage);
  bool is_part = false, has_unit = false;
  for (std::size_t begin = line.find_first_of(digits); begin != line.npos;) {
    const std::size_t end = line.find_first_not_of(digits, begin);
    const std::string_view run = line.substr(begin, end - begin);
    if (whole<std::int64_t>(run) == number) {
      if (!begins_with_unit(line.substr(std::min(end, line.size())))) return "";
      has_unit = true;
    }
    is_part = is_part || run.find(std::to_string(number)) != run.npos;
    begin = line.find_first_of(digits, end);
  }
  if (has_unit) {
    return fmt::format("a pattern under [roles] captures {}, which is a time or a size in `{}`",
                       number, shown(line, max_quoted_bytes));
  }
  return is_part
             ? fmt::format(
                   "a pattern under [roles] captures {}, which is only a part of a number in `{}`",
                   number, shown(line, max_quoted_bytes))
             : "";
}

std::string role_change_pattern() {
  return R"(\b(?:[Bb]ec(?:ame|omes?|oming)|[Ee]nter(?:ed|ing|s)) (?:an? |the )?)"
         R"((?<role>[Ff]ollower|FOLLOWER|[Cc]andidate|CANDIDATE|[Ll]eader|LEADER)\b)"
         R"((?: state)?[ ,;:({\[]+(?:(?:at|in|with|for|of) )?)"
         R"((?:current_?)?[Tt]erm[ =:]+(?<term>\d+))";
}

StatusChecker::StatusChecker(const TargetManifest& manifest)
    : leader_(expression_if_given(manifest.has_one_leader_per_term ? manifest.leader_log : "")),
      term_(expression_if_given(manifest.status.term_log)),
      vote_(expression_if_given(manifest.status.vote_log)),
      state_(expression_if_given(manifest.status.state_log)),
      has_query_(manifest.status.query.is_given()),
      ignores_entry_terms_(without_entry_terms(manifest.status.term_log) ==
                           manifest.status.term_log) {
  if (leader_ && !leader_->has_group()) leader_.reset();
  demands_leaders_ = manifest.demands_one_leader_per_term;
  const bool has_groups = manifest.leader_log.find("(?<group>") != std::string::npos;
  if (leader_ && manifest.status.infers_terms && !has_groups && manifest.processes.size() < 2) {
    role_change_.emplace(role_change_pattern());
  }
}

void StatusChecker::take(const NodeName& name, const std::string& line, Time now) {
  const Node& node = nodes_[name];
  const Report report{name, now, line, {}, 0, node.running, node.process, has_sole_voter_};
  const bool is_query = line.starts_with(status_prefix);
  if (is_query) take_query(report);
  const auto leader = leader_ && !is_query ? leader_->fields_in(line) : std::nullopt;
  const auto led_term = leader ? term_in(*leader_, *leader, line) : std::nullopt;
  has_leader_line_ = has_leader_line_ || leader;
  if (leader) take_term(Source::leader, *leader, led_term, report);
  if (role_change_ && !is_query) take_inferred(report, led_term.has_value());
  const std::string own_terms = term_ && ignores_entry_terms_ ? without_entry_terms(line) : line;
  if (const auto fields = term_ ? term_->fields_in(own_terms) : std::nullopt) {
    const auto term = term_in(*term_, *fields, own_terms);
    has_term_line_ = has_term_line_ || term;
    has_query_result_ = has_query_result_ || is_query;
    take_term(is_query ? Source::query : Source::log, *fields, term, report);
  }
  if (const auto fields = vote_ ? vote_->fields_in(line) : std::nullopt;
      fields && (is_query || !is_about_no_real_vote(line))) {
    has_vote_line_ = true;
    has_query_result_ = has_query_result_ || is_query;
    take_vote(*fields, report);
  }
  if (const auto fields = state_ ? state_->fields_in(line) : std::nullopt) {
    has_state_line_ = has_state_line_ || integer_field(*fields, "index");
    has_query_result_ = has_query_result_ || is_query;
    take_state(*fields, report);
  }
}

void StatusChecker::take_query(const Report& report) {
  const std::size_t begin = report.line.find('{');
  if (begin == std::string::npos) return;
  Value fields;
  try {
    fields = parse_json(std::string_view(report.line).substr(begin));
  } catch (const JsonError&) {
    return;  // a pattern may still read it
  }
  const auto term = integer_field(fields, "term");
  has_query_result_ = has_query_result_ || term || fields.find("hash") != nullptr;
  if (!term_) take_term(Source::query, fields, term, report);
  if (!vote_) take_vote(fields, report);
  if (!state_) take_state(fields, report);
}

void StatusChecker::take_inferred(const Report& report, bool is_leader_line) {
  const std::optional<Value> fields = role_change_->fields_in(report.line);
  if (!fields) return;
  const char role = fields->string_or("role", "?").front();
  if (role == 'l' || role == 'L') {
    knows_role_changes_ = is_leader_line;
    // Such a line is about another group or another node, and the rest may be as well.
    if (!is_leader_line) role_change_.reset();
    return;
  }
  const auto term = integer_field(*fields, "term");
  Node& node = nodes_[report.node];
  if (!term || report.at < node.settled) return;
  Group& group = node.groups[Value()];
  std::deque<Report>& last = group.terms[Source::inferred];
  if (*term == 0 && !last.empty() && last.back().term > 0) note_term_zero(node, group, report);
  // In a pre-vote, a candidate may log a term that it does not enter.
  if (!last.empty() && *term < last.back().term - last.back().value.as_integer() &&
      !inferred_violation_) {
    inferred_violation_ = conflict(
        "monotonic-term",
        fmt::format("The term of {} fell from {} to {}", report.node, last.back().term, *term),
        last.back(), report);
  }
  last = {report};
  last.back().term = *term;
  last.back().value = role == 'c' || role == 'C' ? 1 : 0;
}

void StatusChecker::take_term(Source source, const Value& fields, std::optional<std::int64_t> term,
                              Report report) {
  if (!term) return;
  note_number(*term, report);
  ++counts_.terms;
  report.term = *term;
  Node& node = nodes_[report.node];
  Group& group = node.groups[group_in(fields)];
  std::deque<Report>& earlier = group.terms[source];
  if (*term == 0 && source != Source::leader && !earlier.empty() && earlier.back().term > 0) {
    note_term_zero(node, group, report);
  }
  const auto fall = [&](const Report& from) {
    return fmt::format("The term of {}{} fell from {} to {}", report.node, of_group(fields),
                       from.term, *term);
  };
  const Report* const highest = !earlier.empty()    ? &earlier.back()
                                : group.stored_term ? &*group.stored_term
                                                    : nullptr;
  if (source == Source::log && highest != nullptr && *term < highest->term &&
      is_about_entry(report.line, highest->line)) {
    if (line_about_entry_.empty()) line_about_entry_ = shown(report.line, max_quoted_bytes);
    return;
  }
  follow_replay(group, report);
  if (!earlier.empty() && *term < earlier.back().term) {
    add(conflict("monotonic-term", fall(earlier.back()), earlier.back(), report));
    earlier.clear();
  } else if (const auto& stored = group.stored_term; stored && *term > 0 && *term < stored->term) {
    // A node may log term 0 before it has read its disk.
    BrokenInvariant violation =
        conflict("durable-term", fall(*stored) + " in a restart", *stored, report);
    if (source == Source::query || !group.logged_terms.contains(*term)) {
      add(std::move(violation));
    } else if (!group.replay) {
      group.replay = {
          std::move(violation),
          {group.logged_terms.upper_bound(*term), group.logged_terms.upper_bound(stored->term)}};
    }
  }
  if (source != Source::query) group.logged_terms.insert(*term);
  if (group.logged_terms.size() > max_kept_votes)
    group.logged_terms.erase(group.logged_terms.begin());
  if (report.at < node.settled && source != Source::leader) return;
  if (earlier.empty() || *term > earlier.back().term) earlier.push_back(std::move(report));
  while (earlier.size() > 1 && node.running - earlier[1].running >= time_to_persist) {
    earlier.pop_front();
  }
}

void StatusChecker::follow_replay(Group& group, const Report& report) {
  if (!group.replay) return;
  const bool is_late = report.at > group.replay->violation.at + max_replay_time;
  if (is_late) add(group.replay->violation);
  const bool is_last =
      group.replay->awaited.erase(report.term) > 0 && group.replay->awaited.empty();
  if (is_late || is_last) group.replay.reset();
}

void StatusChecker::take_vote(const Value& fields, Report report) {
  const auto term = integer_field(fields, "term");
  const Value* const vote = fields.find("vote");
  if (!term || vote == nullptr || means_no_vote(*vote)) return;
  note_number(*term, report);
  ++counts_.votes;
  Node& node = nodes_[report.node];
  if (report.at < node.settled) return;
  report.value = integer_field(fields, "vote") ? Value(*integer_field(fields, "vote")) : *vote;
  std::map<std::int64_t, Report>& votes = node.groups[group_in(fields)].votes;
  const Report& first = votes.try_emplace(*term, report).first->second;
  if (first.value != report.value) {
    for (const Report* one : {&first, &std::as_const(report)}) {
      if (!is_election_word(one->value) || !word_as_vote_.empty()) continue;
      word_as_vote_ = fmt::format("`roles.vote_log` captures {}, which is not a node, in `{}`",
                                  value_words(one->value), shown(one->line, max_quoted_bytes));
    }
    const bool is_restarted = first.process != report.process;
    add(conflict(is_restarted ? "durable-vote" : "single-vote",
                 fmt::format("Two votes of {} in term {}{}: for {}, and{} for {}", report.node,
                             *term, of_group(fields), value_words(first.value),
                             is_restarted ? " after a restart" : "", value_words(report.value)),
                 first, report));
  }
  if (votes.size() > max_kept_votes) votes.erase(votes.begin());
}

void StatusChecker::take_state(const Value& fields, Report report) {
  const auto index = integer_field(fields, "index");
  const Value* const hash = fields.find("hash");
  if (hash == nullptr || hash->is_nil()) return;
  has_hash_without_index_ = has_hash_without_index_ || !index;
  if (!index) return;
  note_number(*index, report);
  nodes_[report.node].index = index;
  report.value = integer_field(fields, "hash") ? Value(*integer_field(fields, "hash")) : *hash;
  const auto [entry, is_new] = states_.try_emplace({*index, group_in(fields)}, report);
  const Report& first = entry->second;
  if (!is_new) ++counts_.states;
  if (!is_new && first.value == report.value) ++equal_states_;
  if (counts_.states == min_states_to_doubt) have_states_never_agreed_ = equal_states_ == 0;
  if (first.value != report.value) {
    add(conflict(
        "state-machine-safety",
        fmt::format("Different states at index {}{} on {}", *index, of_group(fields),
                    first.node == report.node ? first.node : listed({first.node, report.node})),
        first, report));
  }
  if (states_.size() > max_kept_states) states_.erase(states_.begin());
}

void StatusChecker::note_number(std::int64_t number, const Report& report) {
  if (partial_number_.empty()) partial_number_ = describe_partial_number(report.line, number);
}

// A supervisor within the node, as in Erlang, restarts Raft without a new process.
void StatusChecker::note_term_zero(const Node& node, Group& group, const Report& report) {
  restart_group(node, group);
  restarted_within_.insert(report.node);
}

void StatusChecker::restart_group(const Node& node, Group& group) {
  const auto is_stored = [&](const Report& report) {
    return node.running - report.running >= time_to_persist;
  };
  const auto binds = [&](Source source, const Report& report) {
    if (source == Source::leader) return !report.is_of_sole_voter || node.last_write > report.at;
    return source != Source::inferred && is_stored(report);
  };
  for (auto& [source, reports] : group.terms) {
    for (const Report& report : reports) {
      if (binds(source, report) && (!group.stored_term || report.term > group.stored_term->term)) {
        group.stored_term = report;
      }
    }
    reports.clear();
  }
  std::erase_if(group.votes, [&](const auto& vote) { return !is_stored(vote.second); });
}

void StatusChecker::note_restart(const NodeName& name, Time now, Time settled) {
  Node& node = nodes_[name];
  for (auto& [id, group] : node.groups) restart_group(node, group);
  ++node.process;
  node.restarted = now;
  node.settled = settled;
}

void StatusChecker::forget(const NodeName& node) { nodes_[node].groups.clear(); }

std::optional<std::int64_t> StatusChecker::index_of(const NodeName& node) const {
  const auto found = nodes_.find(node);
  return found == nodes_.end() ? std::nullopt : found->second.index;
}

BrokenInvariant StatusChecker::conflict(std::string property, std::string headline,
                                        const Report& first, const Report& second) const {
  const auto quoted = [](const Report& report) {
    std::string storage;
    return fmt::format("`{}`", shown(plain_log_line(report.line, storage), max_quoted_bytes));
  };
  BrokenInvariant broken{std::move(property), "", {}, second.at, second.node};
  broken.events = {{first.node, first.at, quoted(first)}, {second.node, second.at, quoted(second)}};
  if (first.node == second.node && first.process != second.process) {
    broken.events.back().words +=
        fmt::format(", after its restart at {}", seconds(nodes_.at(second.node).restarted));
  }
  broken.what = fmt::format("{}: {} and then {}", headline, quoted(first), quoted(second));
  broken.what.front() = static_cast<char>(broken.what.front() - 'A' + 'a');
  broken.headline = std::move(headline);
  return broken;
}

// Quotes a line of the violation that seems to be about another node; empty if there is none.
static std::string line_about_peer_in(const BrokenInvariant& violation) {
  static const LogExpression about_peer(
      R"([Rr]eceiv|\b(?:[Ff]rom|[Pp]eer|[Ss]ender|tally)[=:]|)"
      R"((?:[Rr]esponse|[Rr]eply|[Vv]ote) from|[Pp]re-?[Vv]ote (?:granted|denied))");
  for (const auto& event : violation.events) {
    if (violation.property == "state-machine-safety" || !about_peer.matches_line(event.words))
      continue;
    return fmt::format("{} logged {}", event.node, event.words);
  }
  return "";
}

void StatusChecker::add(BrokenInvariant violation) {
  if (std::string line = line_about_peer_in(violation); !line.empty()) {
    if (line_about_peer_.empty()) line_about_peer_ = std::move(line);
    return;
  }
  if (std::ranges::count(violations_, violation.property, &BrokenInvariant::property) > 0) return;
  violations_.push_back(std::move(violation));
}

void StatusChecker::note_in(RunRecord& record) const {
  std::vector<BrokenInvariant> found = violations_;
  std::string about_peer = line_about_peer_;
  for (const auto& [name, node] : nodes_) {
    for (const auto& [id, group] : node.groups) {
      if (!group.replay) continue;
      const std::string line = line_about_peer_in(group.replay->violation);
      if (line.empty()) found.push_back(group.replay->violation);
      if (about_peer.empty()) about_peer = line;
    }
  }
  if (inferred_violation_ && knows_role_changes_) found.push_back(*inferred_violation_);
  if (!found.empty() && !partial_number_.empty()) {
    if (!record.status) record.status.emplace();
    record.status->not_checked.push_back(partial_number_);
    return;
  }
  std::erase_if(found, [&](const BrokenInvariant& one) {
    return (!word_as_vote_.empty() && one.property.ends_with("-vote")) ||
           (have_states_never_agreed_ && one.property == "state-machine-safety");
  });
  std::vector<BrokenInvariant>& broken = record.broken_invariants;
  for (const BrokenInvariant& violation : found) {
    if (std::ranges::count(broken, violation.property, &BrokenInvariant::property) > 0) continue;
    const auto is_later = [&](const BrokenInvariant& other) { return other.at > violation.at; };
    broken.insert(std::ranges::find_if(broken, is_later), violation);
  }
  for (const NodeName& node : restarted_within_) {
    record.warnings.push_back(fmt::format(
        "the term of {} fell to 0, which was taken for a restart within its process", node));
  }
  const bool lacks_leaders = leader_ && !has_leader_line_;
  if (record.ready && lacks_leaders && !demands_leaders_) {
    record.warnings.emplace_back("leaders were not checked: no line matched `roles.leader_log`");
  }
  if (!record.ready || !(term_ || vote_ || state_ || has_query_ || !about_peer.empty() ||
                         (lacks_leaders && demands_leaders_)))
    return;
  const std::optional<StatusRecord> of_others = std::exchange(record.status, counts_);
  std::vector<std::string>& not_checked = record.status->not_checked;
  if (of_others) std::ranges::copy(of_others->not_checked, std::back_inserter(not_checked));
  if (!about_peer.empty()) {
    not_checked.push_back(
        "a pattern under [roles] seems to match the terms or votes of other nodes: " + about_peer);
  }
  if (!line_about_entry_.empty()) {
    not_checked.push_back(fmt::format(
        "`roles.term_log` seems to match the terms of log entries, as in `{}`", line_about_entry_));
  }
  if (!word_as_vote_.empty()) not_checked.push_back(word_as_vote_);
  if (have_states_never_agreed_) {
    not_checked.push_back(fmt::format(
        "the nodes' hashes differed from the first index on, so they may include a time or a name; "
        "one is {}",
        value_words(states_.begin()->second.value)));
  }
  if (lacks_leaders && demands_leaders_)
    not_checked.emplace_back("no line matched `roles.leader_log`");
  if (term_ && !has_term_line_) not_checked.emplace_back("no line matched `roles.term_log`");
  if (state_ && !has_state_line_) not_checked.emplace_back("no line matched `roles.state_log`");
  if (has_query_ && !has_query_result_) {
    not_checked.emplace_back("`roles.status` never returned a term or a hash");
  }
  // A quiet run may well pass without a vote, or without two reports of one index.
  if (vote_ && !has_vote_line_ && record.nodes.size() > 1 && !record.faults.empty()) {
    not_checked.emplace_back("no line matched `roles.vote_log`");
  } else if (vote_ && !has_vote_line_) {
    record.warnings.emplace_back("votes were not checked: no line matched `roles.vote_log`");
  }
  if (states_.empty() && has_hash_without_index_) {
    record.warnings.emplace_back(
        "states were not compared: `hash` came without an integer `index`");
  }
  if (!states_.empty() && counts_.states == 0) {
    record.warnings.emplace_back("states were not compared: no index was reported twice");
  }
}

}  // namespace faultrig
