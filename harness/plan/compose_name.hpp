// Tells compose files from other targets by their file names.
#pragma once

#include <string_view>

#include "checkers/history/text_lines.hpp"

namespace faultrig {

inline bool names_compose_file(std::string_view target) {
  return has_file_ending(target, ".yaml") || has_file_ending(target, ".yml");
}

}  // namespace faultrig
