#include "live/compose/variables.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "harness/errors.hpp"

namespace faultrig::live {
namespace {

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
      throw UsageError("variables stand too deep within each other");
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
        if (end == at) throw refusal(text.substr(dollar));
        result += plain(std::string(text.substr(at, end - at)));
        at = end;
      }
    }
  }

 private:
  static UsageError refusal(std::string_view text) {
    return {fmt::format("no variable begins with \"{}\"", text.substr(0, 20)),
            "write $$ for a dollar"};
  }

  // The end of the brace at `at`. Braces within it belong to defaults.
  static std::size_t end_of_braces(std::string_view text, std::size_t at) {
    int depth = 0;
    for (std::size_t i = at; i < text.size(); ++i) {
      if (text[i] == '{' && (i == at || text[i - 1] == '$')) ++depth;
      if (text[i] == '}' && --depth == 0) return i;
    }
    throw UsageError(fmt::format("\"{}\" has no closing }}", text.substr(at - 1).substr(0, 20)),
                     "write $$ for a dollar");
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
                         fmt::format("set it, here or in the file .env beside the compose file"));
      default:
        throw refusal(fmt::format("${{{}}}", text));
    }
  }

  const VariableLookup& value_of_;
  std::set<std::string>& unset_;
};

std::string_view trimmed_line(std::string_view text) {
  const auto is_space = [](char c) { return c == ' ' || c == '\t' || c == '\r'; };
  while (!text.empty() && is_space(text.front())) text.remove_prefix(1);
  while (!text.empty() && is_space(text.back())) text.remove_suffix(1);
  return text;
}

// What stands between double quotes.
std::string without_escapes(std::string_view text) {
  std::string plain;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\\' || i + 1 == text.size()) {
      plain += text[i];
      continue;
    }
    const char c = text[++i];
    plain += c == 'n' ? '\n' : c == 't' ? '\t' : c == 'r' ? '\r' : c;
  }
  return plain;
}

}  // namespace

std::string with_variables(std::string_view text, const VariableLookup& value_of,
                           std::set<std::string>& unset) {
  return VariableReader(value_of, unset).read(text, 0);
}

VariableList read_variable_file(std::string_view text, const std::string& file,
                                const VariableLookup& value_of) {
  VariableList list;
  const VariableLookup earlier_first = [&](const std::string& name) -> std::optional<std::string> {
    const auto found = std::ranges::find(list, name, &VariableList::value_type::first);
    return found != list.end() && found->second ? found->second : value_of(name);
  };
  std::set<std::string> unset;
  int line_number = 0;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    std::string_view line = trimmed_line(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    ++line_number;
    if (line.empty() || line.front() == '#') continue;
    if (line.starts_with("export ")) line = trimmed_line(line.substr(7));
    const std::size_t equals = std::min(line.find('='), line.size());
    const std::string name(trimmed_line(line.substr(0, equals)));
    if (name.empty() || name.find_first_of(" \t'\"") != std::string::npos) {
      throw UsageError("this is no line NAME=value", "", file, line_number, 1);
    }
    if (equals == line.size()) {
      list.emplace_back(name, value_of(name));
      continue;
    }
    std::string_view value = trimmed_line(line.substr(equals + 1));
    const char quote = value.empty() ? '\0' : value.front();
    std::size_t closing =
        quote == '\'' || quote == '"' ? value.find(quote, 1) : std::string_view::npos;
    while (quote == '"' && closing != std::string_view::npos && value[closing - 1] == '\\') {
      closing = value.find(quote, closing + 1);
    }
    if (closing != std::string_view::npos && quote == '\'') {
      list.emplace_back(name, std::string(value.substr(1, closing - 1)));
      continue;
    }
    std::string words;
    if (closing != std::string_view::npos) {
      words = without_escapes(value.substr(1, closing - 1));
    } else {
      words = trimmed_line(value.substr(0, value.find(" #")));
    }
    try {
      list.emplace_back(name, with_variables(words, earlier_first, unset));
    } catch (const UsageError& error) {
      throw UsageError(error.message, error.hint, file, line_number, 1);
    }
  }
  return list;
}

}  // namespace faultrig::live
