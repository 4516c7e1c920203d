#include "experiment/role_proposals.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <set>
#include <sstream>

#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "experiment/status_checker.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_alternatives = 4;
constexpr std::size_t max_example_length = 90;

// A kind of line, as pairs of the text before a field and the field. The text is matched by a
// loose pattern, and then goes into the proposal as it was logged.
struct LineShape {
  struct Part {
    std::string before, field, value;  // without a value, the part is only its text
  };
  std::vector<Part> parts;
};

const std::string term_word = R"((?:current_?)?[Tt]erm"?[ =:]+)";
const std::string takes_role =
    R"(\b(?:[Bb]ec(?:ame|omes?|oming)|[Ee]nter(?:ed|ing|s)|[Ee]lected(?: as)?|[Nn]ow) )"
    R"((?:an? |the )?)";
const std::string applied_index = R"(\b[Aa]ppl(?:ied|y|ying)[A-Za-z_ ]{0,14}[ =:]+)";

std::vector<LineShape> leader_shapes() {
  return {
      {{{takes_role + R"((?:[Ll]eader|LEADER)\b\D{0,20}?)" + term_word, "term", R"(\d+)"}}},
      {{{R"(\b(?:election won|[Ww]on (?:the )?election)\D{0,20}?)" + term_word, "term", R"(\d+)"}}},
      {{{R"(\b)" + term_word, "term", R"(\d+)"},
        {R"([:,\] ]{1,3})" + takes_role + R"((?:[Ll]eader|LEADER)\b)", "role", ""}}}};
}

std::vector<LineShape> term_shapes() {
  return {
      {{{R"(\b(?:[Tt]erm (?:is now|changed to|updated to)|[Nn]ew term|[Uu]pdat\w+ term to)[ =:]+)",
         "term", R"(\d+)"}}},
      {{{takes_role + R"((?:[Ff]ollower|FOLLOWER|[Cc]andidate|CANDIDATE)\b\D{0,20}?)" + term_word,
         "term", R"(\d+)"}}}};
}

std::vector<LineShape> vote_shapes() {
  const std::string votes =
      R"((?:^|[^\w-]))"
      R"((?:[Vv]ot(?:ed|ing) for|[Gg]rant(?:ed|ing) vote (?:to|for)|cast MsgVoteResp for) )";
  return {{{{votes, "vote", R"([\w.:-]+)"},
            {R"((?: \[[^\]]*\])?,? (?:(?:at|in|for) )?)" + term_word, "term", R"(\d+)"}}},
          {{{R"(\b)" + term_word, "term", R"(\d+)"},
            {R"(,? voted_?[Ff]or[ =:]+)", "vote", R"([\w.:-]+)"}}}};
}

std::vector<LineShape> state_shapes() {
  return {{{{applied_index, "index", R"(\d+)"},
            {R"([ ,;]+(?:state[ _])?(?:hash|checksum|crc|digest)[ =:]+)", "hash", R"(\w+)"}}}};
}

// The text as a pattern in which any number may stand for each of its numbers.
std::string generalized(std::string_view text) {
  std::string pattern;
  for (const char c : text) {
    if (std::isdigit(static_cast<unsigned char>(c)) != 0) {
      if (!pattern.ends_with("\\d+")) pattern += "\\d+";
    } else if (c == '\'' || std::isprint(static_cast<unsigned char>(c)) == 0) {
      pattern += '.';  // a literal string of TOML cannot hold it
    } else {
      if (std::string_view("\\^$.|?*+()[]{}").find(c) != std::string_view::npos) pattern += '\\';
      pattern += c;
    }
  }
  return pattern;
}

// One alternative for each wording of the first shape that occurs. Empty if none does.
RoleProposal proposal_for(const std::vector<LineShape>& shapes,
                          const std::map<std::string, std::string>& logs) {
  for (const LineShape& shape : shapes) {
    std::string loose;
    for (const LineShape::Part& part : shape.parts) {
      loose += fmt::format("(?<{}>{}){}", part.field, part.before, part.value);
    }
    const LogExpression finder(loose);
    std::set<std::string> alternatives;
    std::string example;
    for (const auto& [node, log] : logs) {
      std::istringstream lines(log);
      for (std::string line; alternatives.size() < max_alternatives && std::getline(lines, line);) {
        const std::optional<Value> words = finder.fields_in(line);
        if (!words) continue;
        std::string pattern;
        for (const LineShape::Part& part : shape.parts) {
          pattern += generalized(words->string_or(part.field, ""));
          if (!part.value.empty()) pattern += fmt::format("(?<{}>{})", part.field, part.value);
        }
        alternatives.insert(std::move(pattern));
        if (example.empty()) example = line;
      }
    }
    if (!example.empty()) return {"", "", fmt::format("{}", fmt::join(alternatives, "|")), example};
  }
  return {};
}

bool shows_violation(const TargetManifest& manifest,
                     const std::map<std::string, std::string>& logs) {
  StatusChecker checker(manifest);
  std::map<Value, std::string> leaders;  // by term
  const LogExpression leader(manifest.leader_log);
  for (const auto& [node, log] : logs) {
    std::istringstream lines(log);
    for (std::string line; std::getline(lines, line);) {
      checker.take(node, line, {});
      const std::optional<Value> fields = leader.fields_in(line);
      const Value* const term = fields ? fields->find("term") : nullptr;
      if (term != nullptr && leaders.try_emplace(*term, node).first->second != node) return true;
    }
  }
  return !checker.violations().empty();
}

// Each group of a node has terms of its own, so one term has two leaders, or one leader twice.
// Patterns that ignore the group would then break invariants.
bool has_several_groups(const std::map<std::string, std::string>& logs) {
  TargetManifest leaders;
  leaders.leader_log = proposal_for(leader_shapes(), logs).pattern;
  if (!leaders.leader_log.empty() && shows_violation(leaders, logs)) return true;
  const LogExpression role_change(role_change_pattern());
  return std::ranges::any_of(logs, [&](const auto& log) {
    std::istringstream lines(log.second);
    std::set<Value> leaderships;
    for (std::string line; std::getline(lines, line);) {
      const std::optional<Value> fields = role_change.fields_in(line);
      const bool is_leader =
          fields && strings::lower_case(fields->string_or("role", "")) == "leader";
      if (is_leader && !leaderships.insert(*fields).second) return true;
    }
    return false;
  });
}

// [catch_up] needs a position that every node logs at every change. One that is logged only at the
// start or at a snapshot makes a correct node look as if it had stayed behind.
bool follows_every_change(const std::string& pattern,
                          const std::map<std::string, std::string>& logs) {
  const LogExpression position(pattern);
  return std::ranges::all_of(logs, [&](const auto& log) {
    std::istringstream lines(log.second);
    std::optional<std::int64_t> last;
    bool has_stepped = false;
    for (std::string line; std::getline(lines, line);) {
      const std::optional<std::int64_t> next = position.exact_integer_in(line);
      if (!next) continue;
      if (next < last) return false;
      has_stepped = has_stepped || (last && *next - 1 == *last);
      last = next;
    }
    return has_stepped;
  });
}

}  // namespace

std::vector<RoleProposal> propose_roles(const TargetManifest& manifest,
                                        const std::map<std::string, std::string>& logs) {
  std::vector<RoleProposal> proposals;
  const auto propose = [&](const char* key, const std::vector<LineShape>& shapes,
                           std::string& (*place)(TargetManifest&)) {
    RoleProposal proposal = proposal_for(shapes, logs);
    TargetManifest alone;
    place(alone) = proposal.pattern;
    if (proposal.pattern.empty() || shows_violation(alone, logs)) return;
    proposals.push_back({"roles", key, std::move(proposal.pattern), std::move(proposal.example)});
  };
  const StatusSources& given = manifest.status;
  if (!manifest.has_one_leader_per_term || has_several_groups(logs)) return {};
  if (manifest.leader_event.empty()) {
    propose(
        "leader_log", leader_shapes(), [](TargetManifest & it) -> auto& { return it.leader_log; });
  }
  if (given.term_log.empty() && given.infers_terms) {
    propose(
        "term_log", term_shapes(), [](TargetManifest & it) -> auto& { return it.status.term_log; });
  }
  if (given.vote_log.empty()) {
    propose(
        "vote_log", vote_shapes(), [](TargetManifest & it) -> auto& { return it.status.vote_log; });
  }
  if (given.state_log.empty()) {
    propose(
        "state_log", state_shapes(),
        [](TargetManifest & it) -> auto& { return it.status.state_log; });
  }
  const RoleProposal position = proposal_for({{{{applied_index, "index", R"(\d+)"}}}}, logs);
  if (!manifest.catch_up.is_given() && !position.pattern.empty() &&
      position.pattern.find('|') == std::string::npos &&
      follows_every_change(position.pattern, logs)) {
    proposals.push_back({"catch_up", "log", position.pattern, position.example});
  }
  return proposals;
}

std::string role_advice(const TargetManifest& manifest, const std::filesystem::path& run) {
  std::map<std::string, std::string> logs;
  std::error_code missing;
  for (const auto& node : std::filesystem::directory_iterator(run / "nodes", missing)) {
    std::uint64_t read = 0;
    std::string& log = logs[node.path().filename()] = read_from(node.path() / "log.txt", read);
    log.resize(log.rfind('\n') + 1);  // the last line may be cut
  }
  std::string text, table;
  for (const RoleProposal& proposal : propose_roles(manifest, logs)) {
    if (table != proposal.table) text += fmt::format("  [{}]\n", table = proposal.table);
    text += fmt::format("  # {}\n  {} = '{}'\n", shown(proposal.example, max_example_length),
                        proposal.key, proposal.pattern);
  }
  if (text.empty()) return "";
  return "The nodes' logs allow checks for bugs that clients rarely see. If these lines\n"
         "describe the node that logs them, add this to the manifest:\n" +
         text + "\n";
}

}  // namespace faultrig
