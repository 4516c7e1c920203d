// The man page and the shell completions. They are generated from the parser's commands and
// options, so they always match the program. Packages ship the output of `faultrig --manual
// man|bash|fish`.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace CLI {
class App;
}

namespace faultrig {

// Returns the text that `faultrig --manual KIND` prints, or nothing for an unknown kind.
std::optional<std::string> manual_page(const CLI::App& app, const std::string& kind);

// Returns the kind of completions for an option or argument of a command, such as "targets" for the
// TARGET of `run`. Returns an empty string if the value is free-form.
std::string_view completion_kind(std::string_view command, std::string_view option);

// Returns the completions of that kind, or none if it is unknown. `target` selects whose bugs and
// options are listed. The completion scripts call this through `faultrig --words KIND [TARGET]`.
std::vector<std::string> words_of_kind(std::string_view kind, const std::string& target);

}  // namespace faultrig
