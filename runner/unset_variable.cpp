#include "runner/unset_variable.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <vector>

#include "checkers/strings.hpp"
#include "harness/plan/log_expression.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

constexpr std::uintmax_t max_source_bytes = 1 << 20;

// A read of one variable. Python's form has no second argument, which would be a default.
constexpr std::string_view variable_read =
    R"((?:process\.env\.(?<field>[A-Za-z_]\w*)\b|)"
    R"((?:process\.env\[|ENV\[|os\.getenv\(|os\.environ\.get\())"
    R"(['"](?<key>[A-Za-z_]\w*)['"][\])]))";

std::string variable_in(const Value& groups) {
  return groups.string_or("field", "") + groups.string_or("key", "");
}

struct SourceLine {
  std::string file;  // the whole text
  std::size_t number = 0;
};

std::optional<SourceLine> innermost_own_line(const Crash& crash) {
  static const LogExpression location(R"re((?:^|[("]|file://)(?<path>/[^"()]+?))re"
                                      R"re((?:", line |:)(?<line>\d{1,7})\b)re");
  for (const std::string& frame : crash.stack) {
    const std::optional<Value> fields = location.fields_in(frame);
    if (!fields) continue;
    const std::string path = fields->string_or("path", "");
    if (strings::contains_any(path, {"/node_modules/", "/lib/python", "/lib/ruby/", "/gems/"}))
      continue;
    std::error_code error;
    if (std::filesystem::file_size(path, error) > max_source_bytes || error) return std::nullopt;
    try {
      return SourceLine{read_file(path), static_cast<std::size_t>(fields->integer_or("line", 0))};
    } catch (const EnvironmentError&) {
      return std::nullopt;
    }
  }
  return std::nullopt;
}

// Whether the line may handle a null: it has a condition or a default.
bool has_alternative(std::string_view line, std::string_view operand) {
  const LogExpression tested(fmt::format(R"((?:\b(?:if|unless|not)\b[ (]*|!){})", operand));
  const LogExpression followed(
      fmt::format(R"({}\s*(?:\|\||&[&.]|\?|[=!]=|(?:or|and|is|if)\b))", operand));
  return tested.matches_line(line) || followed.matches_line(line);
}

}  // namespace

std::optional<std::string> unset_variable_behind(const Crash& crash, const Service& service) {
  static const LogExpression null(R"(\b(undefined|None|NoneType|nil)\b)");
  static const LogExpression read{std::string(variable_read)};
  static const LogExpression assignment(fmt::format(
      R"(^\s*(?:(?:const|let|var)\s+)?(?<holder>[A-Za-z_]\w*)\s*=\s*{}\s*;?\s*$)", variable_read));
  if (!null.matches_line(crash.message)) return std::nullopt;
  const std::optional<SourceLine> source = innermost_own_line(crash);
  if (!source) return std::nullopt;
  const std::vector<std::string_view> lines = strings::split(source->file, '\n');
  if (source->number == 0 || source->number > lines.size()) return std::nullopt;
  const std::string_view failing = lines[source->number - 1];

  std::vector<std::string> used;
  if (const auto fields = read.fields_in(failing);
      fields && !has_alternative(failing, variable_read))
    used.push_back(variable_in(*fields));
  for (const std::string_view line : lines) {
    const std::optional<Value> fields = assignment.fields_in(line);
    if (!fields) continue;
    const std::string holder = fmt::format(R"(\b{}\b)", fields->string_or("holder", ""));
    if (LogExpression(holder).matches_line(failing) && !has_alternative(failing, holder))
      used.push_back(variable_in(*fields));
  }
  const auto unset = std::ranges::find_if(used, [&](const std::string& name) {
    const auto has_name = [&](const auto& entry) { return entry.first == name; };
    return std::ranges::none_of(service.node.environment, has_name) &&
           std::getenv(name.c_str()) == nullptr;
  });
  return unset == used.end() ? std::nullopt : std::optional(*unset);
}

}  // namespace faultrig
