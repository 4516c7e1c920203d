#include "checkers/script.hpp"

#include <fmt/format.h>

#include <utility>

namespace faultrig {

ScriptError::ScriptError(std::string file_name, int line_number, std::string message_text)
    : std::runtime_error(line_number > 0
                             ? fmt::format("{}:{}: {}", file_name, line_number, message_text)
                             : fmt::format("{}: {}", file_name, message_text)),
      file(std::move(file_name)),
      line(line_number),
      message(std::move(message_text)) {}

bool can_run_scripts() { return make_script != nullptr; }

std::unique_ptr<UserScript> open_script(const ScriptFile& file, std::string_view words,
                                        const ScriptLimits& limits) {
  if (make_script != nullptr) return make_script(file, words, limits);
  throw ScriptError(file.name, 0, "this faultrig was built without Lua (liblua5.4-dev)");
}

}  // namespace faultrig
