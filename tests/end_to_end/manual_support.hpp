// The commands that a page of the manual shows, for tests that need Docker or VMs to run them.
#pragma once

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <sstream>
#include <string>
#include <vector>

#include "harness/store.hpp"
#include "tests/folders.hpp"

namespace faultrig::end_to_end {

// The arguments of each line that begins with `faultrig ` and has one of these words.
inline std::vector<std::vector<std::string>> commands_on_page(
    const std::string& page, const std::vector<std::string>& words) {
  std::vector<std::vector<std::string>> commands;
  std::istringstream lines(read_file(std::filesystem::path(FAULTRIG_SOURCE_DIR) / page));
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with("faultrig ")) continue;
    std::istringstream text(line);
    const std::vector<std::string> arguments(std::next(std::istream_iterator<std::string>(text)),
                                             {});
    if (std::ranges::find_first_of(arguments, words) != arguments.end())
      commands.push_back(arguments);
  }
  return commands;
}

// On such a page, only a run with a planted bug fails.
inline int exit_code_of_example(const std::vector<std::string>& arguments) {
  return std::ranges::count(arguments, "--bug") > 0 ? 1 : 0;
}

}  // namespace faultrig::end_to_end
