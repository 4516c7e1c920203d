#include "campaign/grade/lab_mistakes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <vector>

#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "harness/faults/fault_injector.hpp"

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

std::string why_item_tests_nothing(const LabItem& item) {
  if (item.guarantee != Guarantee::durable || !faults_of_item(item).empty()) return "";
  return "a `durable` item needs faults; add faults = [\"kill\"] to its [item.nemesis]";
}

std::string why_leader_is_missed(const Lab& lab, const LabItem& item) {
  const std::vector<std::string> faults = faults_of_item(item);
  const auto aimed = std::ranges::find_if(faults, is_leader_kind);
  if (!lab.leader.empty() || aimed == faults.end()) return "";
  return fmt::format("`{}` hit random nodes, since the lab does not set `lab.leader`", *aimed);
}

std::string why_command_is_wrong(const Lab& lab, const std::string& error) {
  for (const LabProgram& program : lab.programs) {
    const auto names_file = [&](const std::string& word) {
      return strings::contains(word, program.file);
    };
    if (!program.build.empty() || std::ranges::any_of(program.command, names_file)) continue;
    const auto same_kind = std::ranges::find_if(program.command, [&](const std::string& word) {
      const std::filesystem::path ending = std::filesystem::path(word).extension();
      return !ending.empty() && ending == std::filesystem::path(program.file).extension();
    });
    const std::string word = same_kind != program.command.end()
                                 ? *same_kind
                                 : nearest_word(program.file, program.command);
    if (word.empty() || !strings::contains(error, word)) continue;
    if (!strings::contains_any(error, {"No such file", "Cannot find module"})) continue;
    return fmt::format("the lab's command runs `{}`, but students hand in `{}`", word,
                       program.file);
  }
  return "";
}

}  // namespace faultrig
