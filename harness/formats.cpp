#include "harness/formats.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "harness/errors.hpp"

namespace faultrig {
namespace {

constexpr std::string_view plan_words = "# faultrig plan, format ";

void refuse_format(std::int64_t found, std::int64_t known, const std::string& file, int line) {
  if (found <= known) return;
  throw UsageError(fmt::format("format {} is newer than this faultrig supports ({})", found, known),
                   "use the faultrig that wrote it, or a newer one", file, line, 1);
}

}  // namespace

void refuse_newer(const Value& stored, std::int64_t known, const std::string& file) {
  refuse_format(stored.integer_or("format", 1), known, file, 0);
}

std::string plan_headline() { return fmt::format("{}{}\n", plan_words, plan_format); }

void refuse_newer_plan(std::string_view toml, const std::string& file) {
  for (int line = 1; toml.starts_with('#'); ++line) {
    const std::string_view comment = toml.substr(0, toml.find('\n'));
    if (comment.starts_with(plan_words)) {
      std::int64_t found = 1;
      std::from_chars(comment.data() + plan_words.size(), comment.data() + comment.size(), found);
      refuse_format(found, plan_format, file, line);
    }
    toml.remove_prefix(std::min(comment.size() + 1, toml.size()));
  }
}

}  // namespace faultrig
