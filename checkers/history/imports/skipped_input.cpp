#include "checkers/history/imports/skipped_input.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace faultrig {

void SkippedInput::add(const Kind& more) {
  // A file can invent any number of names, and a report has room for a few.
  constexpr std::size_t max_kinds = 20;
  Kind kind = more;
  auto known = std::ranges::find(kinds_, kind.what, &Kind::what);
  if (known == kinds_.end() && kinds_.size() >= max_kinds) {
    kind.what = "other parts";
    known = std::ranges::find(kinds_, kind.what, &Kind::what);
  }
  if (known == kinds_.end()) return kinds_.push_back(std::move(kind));
  known->count += kind.count;
  known->risk = std::max(known->risk, kind.risk);
}

void SkippedInput::add(const std::string& what, std::int64_t line, Risk risk) {
  add(Kind{what, risk, 1, line > 0 ? fmt::format("line {}", line) : ""});
}

void SkippedInput::merge(const SkippedInput& other, const std::string& file) {
  for (Kind kind : other.kinds_) {
    if (!kind.first.empty() && !file.empty()) kind.first += " of " + file;
    add(kind);
  }
}

std::vector<std::string> SkippedInput::doubts(bool found_violation) const {
  std::vector<std::string> doubts;
  for (const Kind& kind : kinds_) {
    if (found_violation && kind.risk == Risk::hides_anomaly) continue;
    std::string text = "not checked: " + kind.what;
    if (!kind.first.empty()) {
      text += kind.count == 1 ? fmt::format(" ({})", kind.first)
                              : fmt::format(" ({}, the first in {})", kind.count, kind.first);
    }
    doubts.push_back(std::move(text));
  }
  return doubts;
}

}  // namespace faultrig
