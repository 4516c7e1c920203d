#include "harness/run/remaining_rows.hpp"

#include <charconv>
#include <string_view>

#include "checkers/strings.hpp"

namespace faultrig {

std::size_t remaining_rows(const BrokenInvariant& broken) {
  // Stored runs have the count only in this sentence.
  constexpr std::string_view prefix = "` still returned ";
  const std::string_view text = broken.what;
  std::size_t rows = 0;
  if (const std::size_t at = text.find(prefix); at != text.npos)
    std::from_chars(text.data() + at + prefix.size(), text.data() + text.size(), rows);
  return rows;
}

bool is_failed_query(std::string_view reason) {
  return strings::contains_any(reason, {final_query_failure, query_failure_on_data});
}

}  // namespace faultrig
