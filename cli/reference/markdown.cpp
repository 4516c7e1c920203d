#include "cli/reference/markdown.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <sstream>
#include <utility>

#include "checkers/strings.hpp"
#include "harness/plan/spellings.hpp"

namespace faultrig {
namespace {

constexpr std::size_t page_width = 100;
// A table with more keys than this is not repeated under another name.
constexpr std::size_t max_repeated_keys = 12;

std::string link_to_heading(const std::string& heading) {
  std::string anchor;
  for (const unsigned char letter : heading) {
    if (std::isalnum(letter) != 0 || letter == '_')
      anchor += static_cast<char>(std::tolower(letter));
  }
  return "#" + anchor;
}

std::string link_to_definition(const std::string& name) {
  static const std::map<std::string, std::string> pages = {
      {"client", "clients.md"},          {"protocol_name", "clients.md"},
      {"workload", "workloads.md"},      {"workload_name", "workloads.md"},
      {"nemesis", "faults.md"},          {"fault_name", "faults.md#kinds"},
      {"backend_name", "../backends.md"}};
  return pages.contains(name) ? pages.at(name) : "plan.md#" + name;
}

// The table with declared keys that this key is, contains or may be; nullptr if there is none.
const Key* inner_table(const Key& key) {
  if (key.type == KeyType::table) return key.definition.empty() ? &key : nullptr;
  for (const Key& part : key.parts) {
    if (const Key* found = inner_table(part)) return found;
  }
  return nullptr;
}

std::string path_of_keys(const Key& key, const std::string& path) {
  return key.type == KeyType::map ? path + ".NAME" : path;
}

std::string table_header(const Key& key, const std::string& path) {
  return key.type == KeyType::list ? fmt::format("`[[{}]]`", path)
                                   : fmt::format("`[{}]`", path_of_keys(key, path));
}

std::string range_words(const Key& key) {
  if (key.min == INT64_MIN) return "";
  return key.max >= INT64_MAX / 2 ? fmt::format(" from {}", key.min)
                                  : fmt::format(" from {} to {}", key.min, key.max);
}

// `plural` is "s" or empty.
std::string key_type_words(const Key& key, const std::string& plural = "") {
  if (!key.definition.empty()) {
    const bool is_table = key.type == KeyType::table;
    return fmt::format("[{}{}]({})",
                       is_table ? "table" : strings::replace_all(key.definition, "_", " "), plural,
                       link_to_definition(key.definition));
  }
  std::vector<std::string> words;
  switch (key.type) {
    case KeyType::any:
      break;
    case KeyType::boolean:
      return "boolean" + plural;
    case KeyType::integer:
      return "integer" + plural + range_words(key);
    case KeyType::text:
      for (const std::string& choice : key.choices) {
        if (!choice.empty()) words.push_back("`" + choice + "`");
      }
      return words.empty() ? "string" + plural : fmt::format("{}", fmt::join(words, ", "));
    case KeyType::duration:
      return "duration" + plural;
    case KeyType::table:
      return "table" + plural;
    case KeyType::list:
    case KeyType::map: {
      const std::string kind = (key.type == KeyType::list ? "list" : "table") + plural;
      const Key& item = key.parts.front();
      return item.type == KeyType::any ? kind : kind + " of " + key_type_words(item, "s");
    }
    case KeyType::one_of:
      for (const Key& part : key.parts) words.push_back(key_type_words(part, plural));
      return fmt::format("{}", fmt::join(words, ", or "));
  }
  return "any";
}

std::string default_words(const Key& key) {
  if (key.is_required) return "required";
  if (!key.default_text.empty()) return key.default_text;
  return key.default_value.is_nil() ? "" : "`" + key.default_value.to_string() + "`";
}

std::string meaning_of(const Key& key, const std::vector<Key>& siblings, const std::string& path) {
  std::string old = shown_key(path, key.name) == key.name ? "" : key.name;
  const auto replaced = std::ranges::find(siblings, key.name, &Key::replacement);
  if (replaced != siblings.end()) old = replaced->name;
  return old.empty() ? key.summary
                     : fmt::format("{} Its old name `{}` still works.", key.summary, old);
}

}  // namespace

ReferencePage::ReferencePage(const std::string& title, const std::string& introduction)
    : text_(fmt::format(
          "<!-- Generated from the source by ./dev reword. Do not edit. -->\n\n# {}\n", title)) {
  paragraph(introduction);
}

void ReferencePage::heading(int level, const std::string& title) {
  text_ += fmt::format("\n{} {}\n", std::string(static_cast<std::size_t>(level), '#'), title);
}

void ReferencePage::paragraph(const std::string& text) {
  std::istringstream words(text);
  std::string line, unit;
  text_ += "\n";
  for (std::string word; words >> word;) {
    unit += (unit.empty() ? "" : " ") + word;
    // A link or a piece of code stays on one line.
    if (std::ranges::count(unit, '[') > std::ranges::count(unit, ']') ||
        std::ranges::count(unit, '`') % 2 == 1) {
      continue;
    }
    if (!line.empty() && line.size() + 1 + unit.size() > page_width) {
      text_ += std::exchange(line, {}) + "\n";
    }
    line += (line.empty() ? "" : " ") + std::exchange(unit, {});
  }
  text_ += line + (unit.empty() ? "" : " " + unit) + "\n";
}

void ReferencePage::code(const std::string& text) { text_ += "\n```text\n" + text + "\n```\n"; }

void ReferencePage::table(const std::vector<std::string>& header,
                          const std::vector<std::vector<std::string>>& rows) {
  const auto add_row = [this](const std::vector<std::string>& cells) {
    for (const std::string& cell : cells) {
      text_ += cell.empty() ? "| " : "| " + strings::replace_all(cell, "|", "\\|") + " ";
    }
    text_ += "|\n";
  };
  text_ += "\n";
  add_row(header);
  add_row(std::vector<std::string>(header.size(), "---"));
  for (const std::vector<std::string>& row : rows) add_row(row);
}

void ReferencePage::keys(const std::vector<Key>& keys, const std::string& path, int level) {
  std::vector<std::vector<std::string>> rows;
  std::vector<std::pair<const Key*, std::string>> below;
  for (const Key& key : keys) {
    if (!key.replacement.empty()) continue;
    std::string type = key_type_words(key);
    if (const Key* inner = inner_table(key)) {
      const std::string own_path = path.empty() ? key.name : path + "." + key.name;
      auto known = std::ranges::find_if(sections_, [&](const Section& other) {
        return other.keys == inner->parts &&
               (other.name == key.name || other.keys.size() > max_repeated_keys);
      });
      if (known == sections_.end()) {
        known = sections_.insert(known, {key.name, inner->parts, table_header(key, own_path)});
        below.emplace_back(&key, own_path);
      }
      type = fmt::format("[{}]({})", type, link_to_heading(known->heading));
    }
    rows.push_back({"`" + shown_key(path, key.name) + "`", type, default_words(key),
                    meaning_of(key, keys, path)});
  }
  table({"key", "type", "default", "meaning"}, rows);
  for (const auto& [key, own_path] : below) section(*key, own_path, level);
}

void ReferencePage::section(const Key& table, const std::string& path, int level) {
  heading(level, table_header(table, path));
  paragraph(table.summary);
  keys(inner_table(table)->parts, path_of_keys(table, path), level + 1);
}

std::string markdown_text(const std::string& text) {
  std::string escaped;
  bool is_code = false;
  for (const char letter : text) {
    if (letter == '`') is_code = !is_code;
    if (!is_code && std::string_view("\\*<[").find(letter) != std::string_view::npos)
      escaped += '\\';
    escaped += letter == '\n' ? ' ' : letter;
  }
  return escaped;
}

}  // namespace faultrig
