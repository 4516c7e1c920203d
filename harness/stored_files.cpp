#include "harness/stored_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <string>
#include <system_error>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

constexpr std::string_view plan_words = "# faultrig plan, format ";

void refuse_format(std::int64_t found, std::int64_t known, const std::string& file, int line) {
  if (found <= known) return;
  throw UsageError(fmt::format("format {} is newer than this faultrig supports ({})", found, known),
                   "use the faultrig that wrote it, or a newer one", file, line, 1);
}

}  // namespace

Value read_optional_json(const std::filesystem::path& file) {
  std::error_code none;
  if (!std::filesystem::exists(file, none)) return {};
  try {
    return parse_json(read_file(file));
  } catch (const JsonError&) {
    return {};
  }
}

void for_each_json_line(std::string_view text, const std::function<void(const Value&)>& take) {
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    try {
      take(parse_json(line));
    } catch (const JsonError&) {
      continue;
    }
  }
}

void reject_newer_format(const Value& stored, std::int64_t known, const std::string& file) {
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

bool holds_runs(const std::filesystem::path& folder) {
  std::error_code error;
  const std::string latest = std::filesystem::read_symlink(folder / "latest", error).string();
  const std::size_t digits = std::min(latest.find_first_not_of("0123456789"), latest.size());
  return !error && latest.find('/') == std::string::npos && digits >= 4 && digits <= 9 &&
         latest.substr(digits).starts_with('-');  // 0001-raft_kv
}

}  // namespace faultrig
