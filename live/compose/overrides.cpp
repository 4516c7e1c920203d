#include "live/compose/overrides.hpp"

#include <algorithm>
#include <filesystem>
#include <initializer_list>
#include <set>
#include <string_view>
#include <utility>

namespace faultrig::live {
namespace {

bool is_one_of(std::string_view key, std::initializer_list<std::string_view> keys) {
  return std::ranges::find(keys, key) != keys.end();
}

YamlTree empty_like(const YamlTree& place, YamlTree::Kind kind) {
  YamlTree tree;
  tree.kind = kind;
  tree.line = place.line;
  tree.column = place.column;
  tree.is_from_override = place.is_from_override;
  return tree;
}

// [A=1, B] becomes {A: 1, B: null}.
YamlTree map_of_list(const YamlTree& list, const char* separators) {
  YamlTree map = empty_like(list, YamlTree::Kind::map);
  std::set<std::string> names;
  for (auto last = list.items.rbegin(); last != list.items.rend(); ++last) {  // the last one wins
    const YamlTree& item = *last;
    const std::size_t end = item.text.find_first_of(separators);
    const bool has_value = end != std::string::npos;
    YamlTree value = empty_like(item, has_value ? YamlTree::Kind::scalar : YamlTree::Kind::nothing);
    if (has_value) value.text = item.text.substr(end + 1);
    const std::string name = item.text.substr(0, end);
    if (names.insert(name).second) map.fields.push_back({name, std::move(value)});
  }
  std::ranges::reverse(map.fields);
  return map;
}

// Several settings have a short and a long form, and only the long forms can be merged.
void use_long_form(const std::string& key, YamlTree& value) {
  if (value.is_list() &&
      is_one_of(key, {"environment", "labels", "args", "sysctls", "depends_on", "networks"})) {
    value = map_of_list(value, "=");
  } else if (value.is_list() && key == "extra_hosts") {
    value = map_of_list(value, "=:");
  } else if (value.is_scalar() && key == "build") {
    YamlTree map = empty_like(value, YamlTree::Kind::map);
    map.fields.push_back({"context", value});
    value = std::move(map);
  } else if (value.is_scalar() && is_one_of(key, {"env_file", "tmpfs"})) {
    YamlTree list = empty_like(value, YamlTree::Kind::list);
    list.items.push_back(value);
    value = std::move(list);
  }
}

void merge_value(const std::string& parent, const std::string& key, YamlTree& base, YamlTree more) {
  const bool is_variable = parent == "environment" || parent == "args";
  const bool is_service = parent == "services";
  const bool replaces = key.starts_with("x-") || is_one_of(key, {"command", "entrypoint", "test"});
  if (is_variable || (replaces && !is_service)) {
    base = std::move(more);
    return;
  }
  if (more.is_nothing()) return;
  use_long_form(key, base);
  use_long_form(key, more);
  if (base.is_map() && more.is_map()) {
    const FieldIndex index = index_of_fields(base);
    for (YamlField& field : more.fields) {
      const auto found = index.find(field.name);
      if (found == index.end()) {
        base.fields.push_back(std::move(field));
      } else {
        merge_value(is_service ? "" : key, field.name, base.fields[found->second].value,
                    std::move(field.value));
      }
    }
  } else if (base.is_list() && more.is_list()) {
    std::set<std::string> texts;
    for (const YamlTree& item : base.items) texts.insert(item.text);
    for (YamlTree& item : more.items) {
      const bool is_there = item.is_scalar() && !texts.insert(item.text).second;
      if (!is_there) base.items.push_back(std::move(item));
    }
  } else {
    base = std::move(more);
  }
}

}  // namespace

std::string override_file_of(const std::string& file) {
  const std::filesystem::path path = file;
  const std::string stem = path.stem().string();
  if (stem != "compose" && stem != "docker-compose") return "";
  for (const char* name : {"compose.override.yml", "compose.override.yaml",
                           "docker-compose.override.yml", "docker-compose.override.yaml"}) {
    std::error_code missing;
    const std::filesystem::path beside = path.parent_path() / name;
    if (std::filesystem::is_regular_file(beside, missing)) return beside.string();
  }
  return "";
}

void merge_override(YamlTree& base, YamlTree more) { merge_value("", "", base, std::move(more)); }

}  // namespace faultrig::live
