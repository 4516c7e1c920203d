#include "live/compose/compose_syntax.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <map>

#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "live/host/command_words.hpp"

namespace faultrig::live {
namespace {

constexpr int highest_port = 65'535;

// A number, with a fraction perhaps, at the beginning of the text, which loses it.
std::optional<double> take_number(std::string_view& text) {
  std::size_t end = 0;
  while (end < text.size() &&
         (std::isdigit(static_cast<unsigned char>(text[end])) != 0 || text[end] == '.')) {
    ++end;
  }
  constexpr std::size_t longest = 18;
  if (end == 0 || end > longest || text.substr(0, end).find_first_not_of('.') == text.npos) {
    return std::nullopt;
  }
  const double number = std::strtod(std::string(text.substr(0, end)).c_str(), nullptr);
  text.remove_prefix(end);
  return number;
}

constexpr int deepest_default = 20;  // defaults within defaults

bool begins_name(char c) { return std::isalpha(static_cast<unsigned char>(c)) != 0 || c == '_'; }
bool is_in_name(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'; }

std::size_t end_of_name(std::string_view text, std::size_t at) {
  if (at >= text.size() || !begins_name(text[at])) return at;
  while (at < text.size() && is_in_name(text[at])) ++at;
  return at;
}

class VariableReader {
 public:
  VariableReader(const VariableLookup& value_of, std::set<std::string>& unset)
      : value_of_(value_of), unset_(unset) {}

  std::string read(std::string_view text, int depth) {
    if (depth > deepest_default) {
      throw UsageError("variables are nested too deeply");
    }
    std::string result;
    std::size_t at = 0;
    while (true) {
      const std::size_t dollar = std::min(text.find('$', at), text.size());
      result += text.substr(at, dollar - at);
      if (dollar == text.size()) return result;
      at = dollar + 1;
      if (at < text.size() && text[at] == '$') {
        result += '$';
        ++at;
      } else if (at < text.size() && text[at] == '{') {
        const std::size_t end = end_of_braces(text, at);
        result += in_braces(text.substr(at + 1, end - at - 1), depth);
        at = end + 1;
      } else {
        const std::size_t end = end_of_name(text, at);
        result += end == at ? "$" : plain(std::string(text.substr(at, end - at)));
        at = end;
      }
    }
  }

 private:
  static UsageError refusal(std::string_view text) {
    return {fmt::format("invalid variable reference \"{}\"", text.substr(0, 20)),
            "write $$ for a literal dollar sign"};
  }

  // The end of the brace at `at`. Braces within it belong to defaults.
  static std::size_t end_of_braces(std::string_view text, std::size_t at) {
    int depth = 0;
    for (std::size_t i = at; i < text.size(); ++i) {
      if (text[i] == '{' && (i == at || text[i - 1] == '$')) ++depth;
      if (text[i] == '}' && --depth == 0) return i;
    }
    throw UsageError(fmt::format("\"{}\" has no closing }}", text.substr(at - 1).substr(0, 20)),
                     "write $$ for a literal dollar sign");
  }

  std::string plain(const std::string& name) {
    const std::optional<std::string> value = value_of_(name);
    if (!value) unset_.insert(name);
    return value.value_or("");
  }

  std::string in_braces(std::string_view text, int depth) {
    const std::size_t end = end_of_name(text, 0);
    if (end == 0) throw refusal(fmt::format("${{{}}}", text));
    const std::string name(text.substr(0, end));
    std::string_view rest = text.substr(end);
    if (rest.empty()) return plain(name);
    const bool may_be_empty = rest.front() != ':';
    if (!may_be_empty) rest.remove_prefix(1);
    if (rest.empty()) throw refusal(fmt::format("${{{}}}", text));
    const char order = rest.front();
    rest.remove_prefix(1);
    const std::optional<std::string> value = value_of_(name);
    const bool is_set = value && (may_be_empty || !value->empty());
    switch (order) {
      case '-':
        return is_set ? *value : read(rest, depth + 1);
      case '+':
        return is_set ? read(rest, depth + 1) : "";
      case '?':
        if (is_set) return *value;
        throw UsageError(fmt::format("the variable {} is not set{}{}", name,
                                     rest.empty() ? "" : ": ", read(rest, depth + 1)),
                         "set it in the environment, or in .env beside the compose file");
      default:
        throw refusal(fmt::format("${{{}}}", text));
    }
  }

  const VariableLookup& value_of_;
  std::set<std::string>& unset_;
};

// The text between double quotes. An escaped dollar sign becomes $$, since variables come next.
std::string without_escapes(std::string_view text) {
  constexpr std::string_view letters = "abfnrtv\\\"$", meanings = "\a\b\f\n\r\t\v\\\"$";
  std::string plain;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_escape = text[i] == '\\' && i + 1 < text.size();
    const std::size_t known = is_escape ? letters.find(text[i + 1]) : std::string_view::npos;
    if (known == std::string_view::npos) {
      plain += text[i];
      continue;
    }
    plain.append(text[++i] == '$' ? 2 : 1, meanings[known]);
  }
  return plain;
}

// The index of the quote that closes the one at the start of `text`.
std::size_t closing_quote(std::string_view text) {
  if (!text.starts_with('"') && !text.starts_with('\'')) return std::string_view::npos;
  for (std::size_t i = 1; i < text.size(); ++i) {
    if (text[i] == text[0]) return i;
    if (text[i] == '\\') ++i;
  }
  return std::string_view::npos;
}

std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(line.size() + 1, text.size()));
  return line;
}

// Removes a value and the rest of its last line from the start of `text`.
std::string take_value(std::string_view& text, const VariableLookup& value_of) {
  std::set<std::string> unset;
  const std::size_t start = std::min(text.find_first_not_of(" \t"), text.size());
  const std::size_t closing = closing_quote(text.substr(start));
  if (closing == std::string_view::npos) {
    const std::string_view line = strings::trim(take_line(text));
    return expand_variables(strings::trim(line.substr(0, line.find(" #"))), value_of, unset);
  }
  const bool is_literal = text[start] == '\'';
  std::string value(text.substr(start + 1, closing - 1));
  text.remove_prefix(start + closing);
  take_line(text);
  if (!is_literal) return expand_variables(without_escapes(value), value_of, unset);
  for (std::size_t at = 0; (at = value.find("\\'", at)) != std::string::npos;) value.erase(at, 1);
  return value;
}

}  // namespace

void ComposeContext::note(const SourcePlace& place, std::string_view text) {
  notes.push_back(fmt::format("{}:{}: {}", place.file, place.line, text));
}

std::string ComposeContext::path(const std::string& text) const {
  const char* const home = std::getenv("HOME");
  const bool is_at_home = text == "~" || text.starts_with("~/");
  if (is_at_home && home != nullptr) return home + text.substr(1);
  std::string path = (folder / text).lexically_normal().string();
  if (path.size() > 1 && path.back() == '/') path.pop_back();
  return path;
}

const std::string& ComposeContext::text(const YamlTree& value, std::string_view name) const {
  if (value.is_scalar()) return value.text;
  throw error(value, fmt::format("`{}` must be a string", name));
}

int ComposeContext::number(const YamlTree& value, std::string_view name, int low, int high) const {
  const std::optional<int> number = whole<int>(text(value, name));
  if (number && *number >= low && *number <= high) return *number;
  throw error(value, fmt::format("`{}` must be a number from {} to {}, not {}", name, low, high,
                                 value.text));
}

bool ComposeContext::flag(const YamlTree& value, std::string_view name) const {
  std::string word = text(value, name);
  for (char& c : word) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  if (word == "true" || word == "yes" || word == "y" || word == "on") return true;
  if (word == "false" || word == "no" || word == "n" || word == "off") return false;
  throw error(value, fmt::format("`{}` must be true or false, not {}", name, value.text));
}

const std::vector<YamlField>& ComposeContext::map(const YamlTree& value,
                                                  std::string_view name) const {
  if (value.is_map() || value.is_nothing()) return value.fields;
  throw error(value, fmt::format("`{}` must be a map", name));
}

std::vector<std::string> ComposeContext::texts(const YamlTree& value, std::string_view name) const {
  if (value.is_nothing()) return {};
  if (value.is_scalar()) return {value.text};
  if (!value.is_list()) throw error(value, fmt::format("`{}` must be a list", name));
  std::vector<std::string> all;
  for (const YamlTree& item : value.items) all.push_back(text(item, name));
  return all;
}

std::optional<std::vector<std::string>> ComposeContext::command(const YamlTree& value,
                                                                std::string_view name) const {
  if (value.is_nothing()) return std::nullopt;
  if (value.is_list()) return texts(value, name);
  auto words = split_command(text(value, name));
  if (!words) throw error(value, fmt::format("a quote in `{}` is not closed", name));
  return words;
}

VariableList ComposeContext::assignments(const YamlTree& value, std::string_view name) const {
  VariableList all;
  if (value.is_map()) {
    for (const auto& [key, given] : value.fields) {
      if (given.is_nothing()) {
        all.emplace_back(key, std::nullopt);
      } else {
        all.emplace_back(key, text(given, key));
      }
    }
    return all;
  }
  for (const std::string& entry : texts(value, name)) {
    const std::size_t equals = entry.find('=');
    if (equals == std::string::npos) {
      all.emplace_back(entry, std::nullopt);
    } else {
      all.emplace_back(entry.substr(0, equals), entry.substr(equals + 1));
    }
  }
  return all;
}

std::chrono::nanoseconds ComposeContext::duration(const YamlTree& value,
                                                  std::string_view name) const {
  struct Unit {
    std::string_view name;
    double nanoseconds;
  };
  constexpr Unit units[] = {{"ms", 1e6}, {"us", 1e3}, {"ns", 1},      {"h", 3600e9},
                            {"m", 60e9}, {"s", 1e9},  {"d", 86400e9}, {"w", 604800e9}};
  constexpr double longest = 86400e9 * 365;
  std::string_view rest = text(value, name);
  double sum = 0;
  const auto refusal = [&] {
    return error(value, fmt::format("`{}` must be a duration, not {}", name, value.text),
                 "for example, write 5s or 1m30s");
  };
  if (rest.empty()) throw refusal();
  while (!rest.empty()) {
    const std::optional<double> number = take_number(rest);
    const auto* const unit =
        std::ranges::find_if(units, [&](const Unit& one) { return rest.starts_with(one.name); });
    const bool is_zero = number && *number == 0 && rest.empty() && sum == 0;
    if (is_zero) return {};
    if (!number || unit == std::end(units)) throw refusal();
    rest.remove_prefix(unit->name.size());
    sum += *number * unit->nanoseconds;
    if (sum > longest) throw refusal();
  }
  return std::chrono::nanoseconds(static_cast<std::int64_t>(sum));
}

std::int64_t ComposeContext::bytes(const YamlTree& value, std::string_view name) const {
  std::string_view rest = text(value, name);
  const std::optional<double> number = take_number(rest);
  std::string unit(rest);
  std::ranges::transform(unit, unit.begin(),
                         [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  if (unit.ends_with('b')) unit.pop_back();
  if (unit.ends_with('i')) unit.pop_back();
  constexpr std::string_view steps = "kmgt";
  const std::size_t step = unit.empty() ? 0 : steps.find(unit) + 1;
  constexpr double limit = 1e15;
  if (number && unit.size() <= 1 && (unit.empty() || step > 0)) {
    const double size = *number * static_cast<double>(std::int64_t{1} << (10 * step));
    if (size <= limit) return static_cast<std::int64_t>(size);
  }
  throw error(value, fmt::format("`{}` must be a size, not {}", name, value.text),
              "for example, write 64m or 1g");
}

int parse_container_port(std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash != std::string_view::npos && text.substr(slash) != "/tcp") return 0;
  text = text.substr(0, slash);
  const std::size_t colon = text.rfind(':');
  if (colon != std::string_view::npos) text.remove_prefix(colon + 1);
  const std::optional<int> port = whole<int>(text.substr(0, text.find('-')));
  return port && *port > 0 && *port <= highest_port ? *port : 0;
}

std::string expand_variables(std::string_view text, const VariableLookup& value_of,
                             std::set<std::string>& unset) {
  return VariableReader(value_of, unset).read(text, 0);
}

VariableList read_variable_file(std::string_view text, const std::string& file,
                                const VariableLookup& value_of, bool is_raw) {
  VariableList list;
  std::map<std::string, std::size_t> last;  // the position of each name's last entry
  const VariableLookup outside_first = [&](const std::string& name) -> std::optional<std::string> {
    if (auto value = value_of(name)) return value;
    const auto found = last.find(name);
    return found == last.end() ? std::nullopt : list[found->second].second;
  };
  constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
  for (int line_number = 1; !text.empty();) {
    const std::string_view rest = text;
    const std::string_view line = take_line(text);
    const std::size_t separator = std::min(line.find_first_of(is_raw ? "=" : "=:"), line.size());
    std::string_view name = strings::trim(line.substr(0, separator));
    if (strings::trim(line).empty() || name.starts_with('#')) {
      ++line_number;
      continue;
    }
    if (name.starts_with("export ")) name = strings::trim(name.substr(7));
    if (name.empty() || name.find_first_of(" \t'\"") != std::string::npos) {
      throw UsageError("expected a line of the form NAME=value", "", file, line_number, 1);
    }
    std::optional<std::string> value;
    if (separator == line.size()) {
      value = value_of(std::string(name));
    } else if (is_raw) {
      value = line.substr(separator + 1, line.find('\r', separator) - separator - 1);
    } else {
      text = rest.substr(separator + 1);
      try {
        value = take_value(text, outside_first);
      } catch (const UsageError& error) {
        throw UsageError(error.message, error.hint, file, line_number, 1);
      }
    }
    last[std::string(name)] = list.size();
    list.emplace_back(name, std::move(value));
    line_number +=
        static_cast<int>(std::ranges::count(rest.substr(0, rest.size() - text.size()), '\n'));
  }
  VariableList unique;
  for (std::size_t i = 0; i < list.size(); ++i) {
    if (last.at(list[i].first) == i) unique.push_back(std::move(list[i]));
  }
  return unique;
}

}  // namespace faultrig::live
