#include "harness/plan/log_expression.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <atomic>
#include <charconv>
#include <iterator>
#include <regex>
#include <stdexcept>
#include <utility>
#include <vector>

#include "checkers/history/whole.hpp"
#include "harness/plain_log_line.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_number_bytes = 26;

// Reads "1,088" as 1088, also if the group has captured only the "1".
std::optional<std::int64_t> number_with_separators(const std::string& group,
                                                   const std::string& after) {
  static const RE2 grouped(R"((\d{1,3}(?:,\d{3})+)(?:\D|$))");
  const std::string text = group + after;
  re2::StringPiece rest(text);
  std::string digits;
  if (!RE2::Consume(&rest, grouped, &digits) || digits.size() < group.size()) {
    return whole<std::int64_t>(group);
  }
  std::erase(digits, ',');
  return whole<std::int64_t>(digits);
}

// std::regex compiles by recursion.
constexpr std::size_t max_pattern_bytes = 20'000;
constexpr std::size_t max_open_groups = 500;

// For one line. Once a line was given up, the result is incomplete anyway and must not be slow too.
constexpr std::int64_t max_backtracking_steps = 50'000'000;
constexpr std::int64_t max_steps_after_giving_up = 100'000;
constexpr std::uintptr_t max_backtracking_stack = 4 << 20;

// The length of the escape sequence with which `text` begins.
std::size_t escape_length(std::string_view text) {
  const char kind = text.size() > 1 ? text[1] : '\0';
  if (kind >= '1' && kind <= '9') return text.find_first_not_of("0123456789", 1);
  return kind == 'u' ? 6 : kind == 'x' ? 4 : kind == 'c' ? 3 : 2;
}

std::size_t class_length(std::string_view text) {
  std::size_t at = 1;
  while (at < text.size() && text[at] != ']') {
    const std::string_view rest = text.substr(at);
    std::size_t length = rest[0] == '\\' ? escape_length(rest) : 1;
    if (rest.starts_with("[:") || rest.starts_with("[.") || rest.starts_with("[=")) {
      length = std::min(rest.find(rest[1], 2), rest.size()) + 2;
    }
    at += std::min(length, rest.size());
  }
  return at + 1;
}

// The first token: an escape, a class, a repeat count, the opening of a group, or one character.
std::string_view first_token(std::string_view text) {
  const auto through = [&](char last) {
    return text.substr(0, std::min(text.find(last), text.size()) + 1);
  };
  if (text[0] == '\\') return text.substr(0, escape_length(text));
  if (text[0] == '[') return text.substr(0, class_length(text));
  if (text[0] == '{') return through('}');
  if (text.starts_with("(?<=") || text.starts_with("(?<!")) {
    throw std::invalid_argument("lookbehinds are not supported");
  }
  if (text.starts_with("(?<")) return through('>');
  return text.substr(0, text.starts_with("(?") ? 3 : 1);
}

// A token that matches one byte, as a class of RE2. The two libraries read `.`, `\s` and many
// escapes differently, so std::regex is asked which bytes it means.
std::string as_byte_class(std::string_view token) {
  if (token.size() == 1 && token != ".") {
    return fmt::format("\\x{:02x}", static_cast<unsigned char>(token[0]));
  }
  const std::regex one(token.begin(), token.end());
  std::string bytes;
  for (int byte = 0; byte < 256; ++byte) {
    const char c = static_cast<char>(byte);
    if (std::regex_match(&c, &c + 1, one)) bytes += fmt::format("\\x{:02x}", byte);
  }
  return bytes.empty() ? "[^\\x00-\\xff]" : "[" + bytes + "]";
}

// RE2 takes `{02}` for text.
std::string as_repeat_count(std::string_view token) {
  std::string count;
  for (const char c : token) {
    const bool follows_zero = count.ends_with("{0") || count.ends_with(",0");
    if (follows_zero && c >= '0' && c <= '9') count.pop_back();
    count += c;
  }
  return count;
}

struct ParsedPattern {
  std::vector<std::string_view> tokens;  // groups without their names, which std::regex lacks
  std::vector<std::string> names;        // of the groups in their order; empty: it has none
};

ParsedPattern parse_pattern(std::string_view text) {
  if (text.size() > max_pattern_bytes) throw std::invalid_argument("it is too long");
  ParsedPattern parsed;
  for (std::size_t open = 0; !text.empty();) {
    std::string_view token = first_token(text);
    text.remove_prefix(token.size());
    if (token.starts_with("(?<") && token.ends_with('>')) {
      parsed.names.emplace_back(token.substr(3, token.size() - 4));
      token = "(";
    } else if (token == "(") {
      parsed.names.emplace_back();
    }
    if (token == ")" && open > 0) --open;
    if (token[0] == '(' && ++open > max_open_groups) {
      throw std::invalid_argument("its groups are nested too deeply");
    }
    parsed.tokens.push_back(token);
  }
  return parsed;
}

// Requires tokens that std::regex accepts. Where `is_exact` becomes false, the result matches more
// lines than the original.
std::string translate_for_re2(const std::vector<std::string_view>& tokens, bool& is_exact) {
  std::string pattern;
  std::vector<const char*> closers;
  for (const std::string_view token : tokens) {
    if (token == "(?=" || token == "(?!") {
      is_exact = false;
      pattern += "(?:(?:";
      closers.push_back("){0})");
    } else if (token[0] == '(') {
      pattern += token;
      closers.push_back(")");
    } else if (token == ")" && !closers.empty()) {
      pattern += closers.back();
      closers.pop_back();
    } else if (token.size() > 1 && token[0] == '\\' && token[1] >= '1' && token[1] <= '9') {
      is_exact = false;
      pattern += "(?s:.*)";
    } else if (token[0] == '{') {
      pattern += as_repeat_count(token);
    } else if (token == "\\b" || token == "\\B" || token.find_first_of("^$|*+?") == 0) {
      pattern += token;
    } else {
      pattern += as_byte_class(token);
    }
  }
  return pattern;
}

struct GaveUp {};

// A position in a line that limits the steps and the stack of whoever compares positions.
class MeteredPosition {
 public:
  using iterator_category = std::bidirectional_iterator_tag;
  using value_type = char;
  using difference_type = std::ptrdiff_t;
  using pointer = const char*;
  using reference = const char&;
  struct Budget {
    std::int64_t steps;
    std::uintptr_t lowest_frame;
  };
  static std::uintptr_t frame() {
    return reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
  }

  MeteredPosition() = default;
  MeteredPosition(const char* at, Budget* budget) : at_(at), budget_(budget) {}
  const char* get() const { return at_; }
  reference operator*() const { return *at_; }
  MeteredPosition& operator++() { return *this = {at_ + 1, budget_}; }
  MeteredPosition& operator--() { return *this = {at_ - 1, budget_}; }
  MeteredPosition operator++(int) { return {at_++, budget_}; }
  MeteredPosition operator--(int) { return {at_--, budget_}; }
  bool operator==(const MeteredPosition& other) const {
    if (budget_ != nullptr && (--budget_->steps < 0 || frame() < budget_->lowest_frame)) {
      throw GaveUp{};
    }
    return at_ == other.at_;
  }

 private:
  const char* at_ = nullptr;
  Budget* budget_ = nullptr;
};

Value field_of(std::string_view text) {
  const auto number = whole<std::int64_t>(text);
  return number ? Value(*number) : Value(text);
}

}  // namespace

struct LogExpression::Compiled {
  struct Match {
    bool is_found = false, gave_up = false;
    std::vector<std::optional<std::string>> groups = {};  // from the first group on
    std::string after_first_group = {};                   // as much as a number can have
  };

  // The line as it was written comes second, for patterns that spell out its control characters.
  Match match(std::string_view line) const {
    std::string storage;
    const std::string_view plain = plain_log_line(line, storage);
    Match found = match_bytes(plain);
    if (found.is_found || found.gave_up || plain.size() == line.size()) return found;
    return match_bytes(line);
  }

  Match match_bytes(std::string_view line) const {
    if (line.data() == nullptr) line = "";  // RE2 marks unused groups by a null pointer
    const re2::StringPiece text(line.data(), line.size());
    if (linear && !RE2::PartialMatch(text, *linear)) return {};
    if (backtracking) return backtrack(line);
    std::vector<re2::StringPiece> groups(names.size() + 1);
    Match found{linear->Match(text, 0, text.size(), RE2::UNANCHORED, groups.data(),
                              static_cast<int>(groups.size()))};
    for (std::size_t i = 1; i < groups.size(); ++i) {
      auto& group = found.groups.emplace_back();
      if (groups[i].data() != nullptr) group.emplace(groups[i].data(), groups[i].size());
    }
    if (found.is_found && groups.size() > 1 && groups[1].data() != nullptr) {
      const auto end = static_cast<std::size_t>(groups[1].data() - line.data()) + groups[1].size();
      found.after_first_group = line.substr(end, max_number_bytes);
    }
    return found;
  }

  Match backtrack(std::string_view line) const {
    MeteredPosition::Budget budget{
        has_given_up ? max_steps_after_giving_up : max_backtracking_steps,
        MeteredPosition::frame() - max_backtracking_stack};
    std::match_results<MeteredPosition> groups;
    try {
      Match found{std::regex_search(MeteredPosition(std::to_address(line.begin()), &budget),
                                    MeteredPosition(std::to_address(line.end()), &budget), groups,
                                    *backtracking)};
      for (std::size_t i = 1; i < groups.size(); ++i) {
        auto& group = found.groups.emplace_back();
        if (groups[i].matched) group.emplace(groups[i].first.get(), groups[i].second.get());
      }
      return found;
    } catch (const GaveUp&) {
      has_given_up = true;
      return {false, true};
    }
  }

  std::vector<std::string> names;
  std::optional<RE2> linear;               // unless RE2 refuses it, as it does `a{2000}`
  std::optional<std::regex> backtracking;  // unless `linear` is exact
  mutable std::atomic<bool> has_given_up = false;
};

LogExpression::LogExpression(const std::string& text) {
  const auto compiled = std::make_shared<Compiled>();
  ParsedPattern parsed = parse_pattern(text);
  compiled->names = std::move(parsed.names);
  try {
    std::string plain;
    for (const std::string_view token : parsed.tokens) plain += token;
    compiled->backtracking.emplace(plain);
    RE2::Options options(RE2::Latin1);
    options.set_log_errors(false);
    bool is_exact = true;
    compiled->linear.emplace(translate_for_re2(parsed.tokens, is_exact), options);
    if (!compiled->linear->ok()) compiled->linear.reset();
    compiled->names.resize(compiled->backtracking->mark_count());
    if (compiled->linear && is_exact) compiled->backtracking.reset();
  } catch (const std::regex_error& error) {
    throw std::invalid_argument(error.what());
  }
  compiled_ = compiled;
}

bool LogExpression::matches_line(std::string_view line) const {
  return compiled_->match(line).is_found;
}

std::optional<std::int64_t> LogExpression::number_in(std::string_view line,
                                                     std::int64_t otherwise) const {
  const Compiled::Match match = compiled_->match(line);
  if (!match.is_found) return std::nullopt;
  std::int64_t number = otherwise;
  const std::string digits = match.groups.empty() ? "" : match.groups[0].value_or("");
  std::from_chars(digits.data(), digits.data() + digits.size(), number);
  return number;
}

std::optional<std::int64_t> LogExpression::exact_integer_in(std::string_view line) const {
  const Compiled::Match match = compiled_->match(line);
  if (match.groups.empty()) return std::nullopt;
  return number_with_separators(match.groups[0].value_or(""), match.after_first_group);
}

bool LogExpression::has_group() const { return !compiled_->names.empty(); }

std::optional<Value> LogExpression::fields_in(std::string_view line) const {
  return search(line).fields;
}

LogExpression::Search LogExpression::search(std::string_view line) const {
  const Compiled::Match match = compiled_->match(line);
  if (!match.is_found) return {std::nullopt, match.gave_up};
  Value::Map fields;
  for (std::size_t i = 0; i < match.groups.size(); ++i) {
    const std::optional<std::string>& group = match.groups[i];
    if (!group || compiled_->names[i].empty()) continue;
    fields.emplace_back(compiled_->names[i], field_of(*group));
  }
  return {Value(std::move(fields))};
}

}  // namespace faultrig
