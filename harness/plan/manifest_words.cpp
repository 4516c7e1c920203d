#include "harness/plan/manifest_words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <stdexcept>

#include "harness/errors.hpp"
#include "harness/plan/plan_fields.hpp"

namespace faultrig {
namespace {

// Those that came later give way to an option of the same name.
const std::vector<std::string>& later_placeholders() {
  static const std::vector<std::string> known = {"id", "packages"};
  return known;
}

// Whether a single brace opens a JSON object, which no placeholder does.
bool has_plain_json(std::string_view text) {
  for (std::size_t at = text.find('{'); at != text.npos; at = text.find('{', at)) {
    const std::size_t end = std::min(text.find_first_not_of('{', at), text.size());
    const std::size_t next = text.find_first_not_of(" \t\r\n", end);
    if ((end - at) % 2 == 1 && next != text.npos && text[next] == '"') return true;
    at = text.find('}', end);  // the format of {peers:FORM} may contain anything
    if (at == text.npos || std::isalpha(static_cast<unsigned char>(text[end])) == 0) at = end;
  }
  return false;
}

bool begins_with_placeholder(std::string_view text) {
  return text.size() > 1 && text[0] == '{' &&
         std::isalpha(static_cast<unsigned char>(text[1])) != 0;
}

}  // namespace

const std::vector<std::string>& placeholders() {
  static const std::vector<std::string> known = {"bin",     "manifest", "node",  "nodes",
                                                 "address", "port",     "peers", "data",
                                                 "trace",   "seed",     "bugs",  "workload"};
  return known;
}

std::string required_text(const Options& options, const char* name, const char* what) {
  std::string text = options.text(name, "");
  if (!text.empty()) return text;
  const std::string path =
      options.table().empty() ? name : fmt::format("{}.{}", options.table(), name);
  throw options.error(name, fmt::format("`{}` is missing: {}", path, what));
}

void check_placeholders(const Options& options, const char* name, const std::string& text,
                        const std::map<std::string, std::string>& known) {
  const FormedValue formed = [](const std::string& word, const std::string&) {
    const bool takes_form =
        word == "peers" || word == "others" || word == "address" || word == "workload";
    return takes_form ? std::optional<std::string>("") : std::nullopt;
  };
  options.place(name).blame([&] { substitute(text, known, formed); });
}

std::string unfilled_placeholder(const TargetManifest& manifest) {
  for (const auto& [option, entry] : manifest.options.entries()) {
    if (!entry.value.is_string()) continue;
    for (const std::string& name : placeholders()) {
      const std::string& text = entry.value.as_string();
      const std::string opening = "{" + name;
      const std::size_t at = text.find(opening);
      const std::size_t end = at + opening.size();
      if (at == std::string::npos || end >= text.size()) continue;
      if (text[end] != '}' && text[end] != ':') continue;
      return fmt::format(
          "`options.{}` contains {{{}}}, but placeholders in options are not expanded; put it in "
          "the command itself",
          option, name);
    }
  }
  return "";
}

std::map<std::string, std::string> known_placeholders(const TargetManifest& manifest) {
  std::map<std::string, std::string> known;
  for (const std::string& name : placeholders()) known[name] = "";
  for (const std::string& name : later_placeholders()) known[name] = "";
  for (const auto& [name, entry] : manifest.options.entries()) known[name] = "";
  return known;
}

std::chrono::milliseconds read_length(const Options& options, const char* name,
                                      std::chrono::milliseconds fallback) {
  const auto given = options.entries().find(name);
  if (given != options.entries().end() && given->second.value.is_integer()) {
    const std::int64_t number = given->second.value.as_integer();
    throw options.error(name,
                        fmt::format("`{}.{}` is {} without a unit", options.table(), name, number),
                        fmt::format("add a unit, as in \"{}s\"", number));
  }
  const std::string text = options.text(name, "");
  if (text.empty()) return fallback;
  const std::string path = fmt::format("{}.{}", options.table(), name);
  return options.place(name).blame([&] { return parse_duration(text, path); });
}

std::chrono::milliseconds read_length(const DeclaredOptions& options, const char* name) {
  return read_length(options, name,
                     parse_duration(options.key(name).default_value.as_string(), name));
}

std::vector<std::string> read_command(const Options& options, const char* name,
                                      const TargetManifest& manifest) {
  const std::vector<std::string> command = options.texts(name, {});
  for (const std::string& part : command) {
    check_placeholders(options, name, part, known_placeholders(manifest));
  }
  return command;
}

namespace {

// Nested strings are not validated with the manifest, so they may have braces of their own.
Value filled_in_nested(const Value& value,
                       const std::function<std::string(const std::string&)>& fill_in) {
  if (value.is_list()) {
    Value::List items = value.as_list();
    for (Value& item : items) item = filled_in_nested(item, fill_in);
    return Value(std::move(items));
  }
  if (value.is_map()) {
    Value::Map fields = value.as_map();
    for (auto& field : fields) field.second = filled_in_nested(field.second, fill_in);
    return Value(std::move(fields));
  }
  if (!value.is_string() || value.as_string().find("{{") != std::string::npos) return value;
  try {
    return Value(fill_in(value.as_string()));
  } catch (const UsageError&) {
    return value;
  }
}

}  // namespace

Value filled_in(const Value& request,
                const std::function<std::string(const std::string&)>& fill_in) {
  if (!request.is_map()) return request;
  Value::Map fields;
  for (const auto& [name, value] : request.as_map()) {
    fields.emplace_back(name, value.is_string() ? Value(fill_in(value.as_string()))
                                                : filled_in_nested(value, fill_in));
  }
  return Value(std::move(fields));
}

std::string substitute(std::string_view text, const std::map<std::string, std::string>& values,
                       const FormedValue& formed) {
  const bool is_json = has_plain_json(text);
  std::string result;
  while (!text.empty()) {
    const std::size_t at = text.find_first_of("{}");
    result += text.substr(0, at);
    if (at == std::string_view::npos) break;
    text.remove_prefix(at);
    const char brace = text.front();
    if (is_json && !begins_with_placeholder(text)) {
      result += brace;
      text.remove_prefix(1);
      continue;
    }
    if (text.size() > 1 && text[1] == brace) {  // {{ and }} stand for themselves
      result += brace;
      text.remove_prefix(2);
      continue;
    }
    const std::size_t end = text.find('}');
    if (brace == '}' || end == std::string_view::npos) {
      throw UsageError(fmt::format("unmatched {} in \"{}\"", brace, text),
                       fmt::format("write {}{} for a literal brace", brace, brace));
    }
    const std::string name(text.substr(1, end - 1));
    const std::size_t colon = name.find(':');
    if (formed && colon != std::string::npos) {
      if (const auto said = formed(name.substr(0, colon), name.substr(colon + 1))) {
        result += *said;
        text.remove_prefix(end + 1);
        continue;
      }
    }
    const auto value = values.find(name);
    if (value == values.end()) {
      std::vector<std::string> known;
      for (const auto& [key, unused] : values) known.push_back(key);
      const bool means_address = name.ends_with(".host") || name.ends_with(".ip");
      const std::string nearest =
          nearest_word(means_address ? std::string(name.substr(0, name.rfind('.'))) + ".address"
                                     : std::string(name),
                       known);
      throw UsageError(fmt::format("unknown placeholder {{{}}}", name),
                       nearest.empty() ? fmt::format("expected one of: {}", fmt::join(known, ", "))
                                       : fmt::format("did you mean {{{}}}?", nearest));
    }
    result += value->second;
    text.remove_prefix(end + 1);
  }
  return result;
}

}  // namespace faultrig
