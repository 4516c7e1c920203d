#include "checkers/history/open_fields.hpp"

#include <string_view>
#include <unordered_set>

#include "checkers/history/loose_fields.hpp"

namespace faultrig {
namespace {

// Longer texts, and those of several words, are for people.
constexpr std::size_t longest_name = 40;

bool may_be_a_name(const Value& value) {
  if (value.is_integer()) return true;
  return value.is_string() && value.as_string().size() <= longest_name &&
         value.as_string().find(' ') == std::string::npos;
}

// What is called an id may be one of an event.
bool is_id(std::string_view name) { return name.ends_with("id") || name.ends_with("Id"); }

}  // namespace

void OpenFields::add(std::int64_t event, const std::string& name, const Value& value,
                     bool is_known) {
  const auto [at, is_new] = fields_.try_emplace(name);
  Field& field = at->second;
  if (is_new) field.first = value;
  field.differs = field.differs || field.first != value;
  field.is_known = field.is_known || is_known;
  if (!field.is_known) field.values.emplace(event, value);
}

void OpenFields::forget_ids() {
  std::erase_if(fields_, [](const auto& field) { return loosely_spelled(field.first) == "id"; });
}

std::string OpenFields::differing() const {
  std::string names;
  for (const auto& [name, field] : fields_) {
    if (field.differs) names += (names.empty() ? "\"" : ", \"") + name + '"';
  }
  return names;
}

void OpenFields::warn_of_differing(const std::string& source,
                                   std::vector<std::string>& warnings) const {
  if (const std::string names = differing(); !names.empty()) {
    warnings.push_back(source +
                       ": these fields were ignored although they vary between events: " + names);
  }
}

std::vector<std::string> OpenFields::versions() const {
  std::vector<std::string> names;
  for (const auto& [name, field] : fields_) {
    const std::string plain = loosely_spelled(name);
    const bool is_version = plain.ends_with("version") || plain.ends_with("revision") ||
                            plain == "rev" || plain == "ver" || plain == "etag";
    const bool is_condition =
        plain == "ifmatch" || plain == "ifnonematch" || plain.ends_with("condition") ||
        (is_version && (plain.starts_with("expect") || plain.starts_with("if")));
    // A version that is a text such as "3.5.1" is that of a program.
    const bool counts = field.first.is_integer() || plain == "etag";
    if (is_condition || (is_version && counts && field.differs)) names.push_back(name);
  }
  return names;
}

std::vector<OpenFields::Unheard> OpenFields::unheard() const {
  std::vector<Unheard> found;
  for (const auto& [name, field] : fields_) {
    if (!field.is_known) found.push_back({name, &field.values});
  }
  return found;
}

std::vector<OpenFields::Unheard> OpenFields::possible_keys() const {
  constexpr std::size_t few = 8;  // events, among which chance may make all values differ
  std::vector<Unheard> found;
  for (const Unheard& field : unheard()) {
    std::unordered_set<Value> distinct;
    bool are_names = true;
    for (const auto& [event, value] : *field.values) {
      distinct.insert(value);
      are_names = are_names && may_be_a_name(value);
    }
    // Both halves of an operation may have it.
    const bool comes_again = distinct.size() * 2 < field.values->size() ||
                             (field.values->size() <= few && !is_id(field.name));
    if (are_names && distinct.size() > 1 && comes_again) found.push_back(field);
  }
  return found;
}

}  // namespace faultrig
