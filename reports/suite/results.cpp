#include "reports/suite/results.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

namespace faultrig {
namespace {

constexpr std::array<std::string_view, cell_status_count> standing_words = {
    "passed",     "expected",        "quarantined", "not-run", "unknown",
    "too-little", "missing-anomaly", "environment", "crashed", "anomaly"};

}  // namespace

std::string_view to_string(CellStatus standing) {
  return standing_words.at(static_cast<std::size_t>(standing));
}

std::string_view outcome_name(CellStatus standing) {
  constexpr std::array<std::string_view, cell_status_count> names = {"valid",
                                                                     "as expected",
                                                                     "quarantined",
                                                                     "skipped",
                                                                     "unknown",
                                                                     "insufficiently tested",
                                                                     "without the expected anomaly",
                                                                     "error",
                                                                     "crashed",
                                                                     "invalid"};
  return names.at(static_cast<std::size_t>(standing));
}

bool is_passing_status(CellStatus standing) {
  return standing == CellStatus::passed || standing == CellStatus::expected;
}

bool is_tolerated_status(CellStatus standing, const Gate& gate) {
  return standing == CellStatus::quarantined ||
         (standing == CellStatus::unknown && gate.unknown_passes) ||
         (standing == CellStatus::environment && gate.environment_passes) ||
         (standing == CellStatus::missing_anomaly && gate.missing_anomaly_passes);
}

bool cell_id_less(std::string_view a, std::string_view b) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  const auto number_at = [&](std::string_view text, std::size_t& at) {
    const std::size_t first = std::min(text.find_first_not_of('0', at), text.size());
    for (at = std::max(at, first); at < text.size() && is_digit(text[at]);) ++at;
    return text.substr(first, at - first);
  };
  std::size_t i = 0, j = 0;
  while (i < a.size() && j < b.size()) {
    if (is_digit(a[i]) && is_digit(b[j])) {
      const std::string_view left = number_at(a, i), right = number_at(b, j);
      if (left.size() != right.size()) return left.size() < right.size();
      if (left != right) return left < right;
    } else if (a[i] != b[j]) {
      return a[i] < b[j];
    } else {
      ++i;
      ++j;
    }
  }
  if (i < a.size() || j < b.size()) return i == a.size();
  return a < b;  // "01" and "1"
}

std::size_t count_of(const SuiteResults& results, CellStatus standing) {
  return static_cast<std::size_t>(
      std::count_if(results.cells.begin(), results.cells.end(),
                    [&](const CellResult& cell) { return cell.status == standing; }));
}

std::string describe_cell_counts(const SuiteResults& results) {
  std::vector<std::string> words;
  for (int i = cell_status_count - 1; i >= 0; --i) {
    const auto standing = static_cast<CellStatus>(i);
    const std::size_t count = count_of(results, standing);
    if (count == 0) continue;
    const bool is_plural = count > 1 && standing == CellStatus::environment;
    words.push_back(fmt::format("{} {}{}", count, outcome_name(standing), is_plural ? "s" : ""));
  }
  return words.empty() ? "no cells" : fmt::format("{}", fmt::join(words, ", "));
}

std::string_view verdict_of(const SuiteResults& results) {
  switch (results.exit_code) {
    case 0:
      return "valid";
    case 1:
      return "anomaly";
    case 2:
      return "unknown";
    case 3:  // or shards that are missing
      return count_of(results, CellStatus::environment) > 0 ? "environment failure" : "incomplete";
    case 4:
      return "nothing selected";
    case 130:
      return "interrupted";
    default:
      return "internal error";
  }
}

std::string_view outcome_name(const SuiteResults& results) {
  if (results.exit_code == 1) return "invalid";
  if (results.exit_code == 3 && count_of(results, CellStatus::environment) > 0) return "error";
  return verdict_of(results);
}

std::vector<const CellResult*> failing_cells(const SuiteResults& results) {
  std::vector<const CellResult*> bad;
  for (const CellResult& cell : results.cells) {
    if (!is_passing_status(cell.status)) bad.push_back(&cell);
  }
  std::stable_sort(bad.begin(), bad.end(),
                   [](const CellResult* a, const CellResult* b) { return a->status > b->status; });
  return bad;
}

}  // namespace faultrig
