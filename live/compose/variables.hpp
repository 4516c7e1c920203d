// The variables of a compose file: ${NAME:-default} and its relatives, and files of NAME=value.
//
// Source: docs.docker.com/reference/compose-file/interpolation, .../how-tos/environment-variables.
// Cost: linear in the text.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace faultrig::live {

// What a name stands for; nothing when it is not set.
using VariableLookup = std::function<std::optional<std::string>(const std::string& name)>;

// $NAME, ${NAME}, ${NAME:-default}, ${NAME-default}, ${NAME:?why}, ${NAME?why}, ${NAME:+other},
// ${NAME+other}, and $$ for a dollar; a dollar that begins no variable is kept; without the colon
// an empty value is one. What is not set is empty and noted in `unset`. Throws UsageError without a
// place.
std::string with_variables(std::string_view text, const VariableLookup& value_of,
                           std::set<std::string>& unset);

using VariableList = std::vector<std::pair<std::string, std::optional<std::string>>>;
// The entries NAME=value or NAME: value of an .env file, each name once with its last value. A NAME
// alone has no value. A quoted value may span lines. Variables are replaced except in single quotes
// and in a raw file. Throws UsageError with its place in `file`.
VariableList read_variable_file(std::string_view text, const std::string& file,
                                const VariableLookup& value_of, bool is_raw = false);

}  // namespace faultrig::live
