// The man page and the shell completions, made from the parser's own table of commands and options.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

// The man page and the shell completions, made from the parser's own table of commands and options,
// so that they say what the program does: `faultrig --manual man|bash|fish`. Packages ship what it
// prints.

namespace CLI {
class App;
}

namespace faultrig {

// Nothing for any other word.
std::optional<std::string> manual_page(const CLI::App& app, const std::string& kind);

}  // namespace faultrig

namespace faultrig {

// The words that shells offer for the value of an option: names of targets, bugs, faults and so on.
// `faultrig --words KIND [TARGET]` prints them; the completions of manual_pages.hpp ask for them.

// The kind of words that an option or argument of a command takes: "targets" for `run`'s TARGET.
// Empty where anything may stand.
std::string_view kind_of_words(std::string_view command, std::string_view option);

// Empty for an unknown kind. `target` is the one whose bugs are asked for.
std::vector<std::string> words_of_kind(std::string_view kind, const std::string& target);

}  // namespace faultrig
