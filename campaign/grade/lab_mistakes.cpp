#include "campaign/grade/lab_mistakes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <vector>

#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "harness/faults/fault_injector.hpp"
#include "nemesis/waits.hpp"

namespace faultrig {
namespace {

std::vector<std::string> faults_of_item(const LabItem& item) {
  std::vector<std::string> faults;
  for (std::size_t i = 0; i < item.plan_count(); ++i)
    std::ranges::move(fault_words(item.plan_at(i)), std::back_inserter(faults));
  std::erase(faults, "none");
  return faults;
}

}  // namespace

bool injects_faults(const LabItem& item) { return !faults_of_item(item).empty(); }

std::string why_item_tests_nothing(const LabItem& item) {
  const RunPlan& plan = item.plan;
  const bool has_own_checks = plan.progress.count() > 0 || plan.convergence.count() > 0 ||
                              !plan.rules.empty() || !plan.limits.empty() ||
                              !plan.availability.empty() || has_waits(plan);
  const bool needs_faults = item.guarantee == Guarantee::durable ||
                            (item.guarantee == Guarantee::recovers && !has_own_checks);
  if (!needs_faults || injects_faults(item)) return "";
  return fmt::format("a `{}` item needs faults; add faults = [\"kill\"] to its [item.nemesis]",
                     to_string(item.guarantee));
}

std::string why_item_is_too_hard(const LabItem& item) {
  if (item.guarantee != Guarantee::works || item.plan.faults.empty() || !injects_faults(item))
    return "";
  return "this `works` item has faults, under which a correct program may miss its threshold; set "
         "faults = [] in its [item.nemesis], or lower `answered`";
}

bool misspells_required_event(const LabItem& item, const std::string& untried_rule) {
  constexpr std::string_view marker = "no node logged `";
  const std::size_t at = untried_rule.find(marker);
  if (at == std::string::npos) return false;
  std::string event = untried_rule.substr(at + marker.size());
  event = event.substr(0, event.find('`'));
  return !strings::is_among(event, item.logs) && !nearest_word(event, item.logs).empty();
}

std::string why_required_event_is_wrong(const LabItem& item, const std::string& event) {
  std::vector<std::string> words;
  for (const std::string_view word : strings::words(item.plan.rules, " :;,\n"))
    words.emplace_back(word);
  std::erase_if(words, [&](const std::string& word) {
    return word != event && strings::is_among(word, item.logs);
  });
  const std::string meant = strings::is_among(event, words) ? "" : nearest_word(event, words);
  if (meant.empty()) return "";
  return fmt::format("`logs` requires `{}`, but the item's rules name `{}`", event, meant);
}

std::string why_leader_is_missed(const Lab& lab, const LabItem& item) {
  const std::vector<std::string> faults = faults_of_item(item);
  const auto aimed = std::ranges::find_if(faults, is_leader_kind);
  if (!lab.leader.empty() || aimed == faults.end()) return "";
  return fmt::format("`{}` hit random nodes, since the lab does not set `lab.leader`", *aimed);
}

std::string why_command_is_wrong(const Lab& lab, const std::string& error) {
  if (!strings::contains_any(error, {"No such file", "no such file", "Cannot find module"}))
    return "";
  for (const LabProgram& program : lab.programs) {
    const std::vector<std::string>& command =
        program.build.empty() ? program.command : program.build;
    const auto names_file = [&](const std::string& word) {
      return strings::contains(word, program.file) && !strings::contains(word, "{");
    };
    if (std::ranges::any_of(command, names_file)) continue;
    const auto is_missing_source = [&](const std::string& word) {
      const std::filesystem::path ending = std::filesystem::path(word).extension();
      const auto reports_it = [&](std::string_view line) {
        return strings::contains(line, word) && !line.starts_with("Your work does not build");
      };
      return !ending.empty() && ending == std::filesystem::path(program.file).extension() &&
             std::ranges::any_of(strings::split(error, '\n'), reports_it);
    };
    const auto source = std::ranges::find_if(command, is_missing_source);
    // A build's other words name what it makes, and a build tool finds the sources by itself.
    const std::string word = source != command.end() ? *source
                             : program.build.empty() ? nearest_word(program.file, command)
                                                     : "";
    if (word.empty() || !strings::contains(error, word)) continue;
    return fmt::format("the lab's command runs `{}`, but students hand in `{}`", word,
                       program.file);
  }
  return "";
}

}  // namespace faultrig
