// A regular expression of a manifest, searched for in the lines of nodes' logs. The grammar is
// ECMAScript's, as std::regex reads it, and groups may have names: `term (?<term>\d+)`.
//
// The expression is translated for RE2, which matches in time linear in the line. RE2 has no
// lookaheads and backreferences. An expression with these is matched by std::regex, on the lines
// that pass RE2 without them, and gives up after a fixed number of steps.
//
// A line is searched without its colors and carriage return (harness/plain_log_line.hpp), and if
// that finds nothing, as it is.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/value.hpp"

namespace faultrig {

class LogExpression {
 public:
  // Throws std::invalid_argument, with the reason, if the text is not a valid regular expression.
  explicit LogExpression(const std::string& text);

  // Returns whether the expression matches anywhere in the line.
  bool matches_line(std::string_view line) const;
  // Returns the number at the start of the first group, or nullopt if the line does not match.
  // Returns `otherwise` if there is no group, or it has no number.
  std::optional<std::int64_t> number_in(std::string_view line, std::int64_t otherwise) const;
  // Returns the first group if all of it is an integer. Commas may separate its thousands.
  std::optional<std::int64_t> exact_integer_in(std::string_view line) const;
  // Returns whether the expression has a capture group.
  bool has_group() const;
  // Returns a map of the named groups that matched, with numeric text converted to numbers, or
  // nullopt if the line does not match.
  std::optional<Value> fields_in(std::string_view line) const;
  // The result of `fields_in`, and whether the line was too expensive to search. The other
  // functions treat such a line as one without a match.
  struct Search {
    std::optional<Value> fields;
    bool gave_up = false;
  };
  // Matches the line, and returns its named groups and whether the search gave up as too expensive.
  Search search(std::string_view line) const;

 private:
  struct Compiled;
  std::shared_ptr<const Compiled> compiled_;
};

}  // namespace faultrig
