#include "harness/plan/spellings.hpp"

#include "harness/backend_traits.hpp"

namespace faultrig {
namespace {

struct KeySpelling {
  std::string_view table;  // the end of the table's path; "a.*" is any table directly in [a]
  std::string_view shown, stored;
};

constexpr KeySpelling key_spellings[] = {
    {"", "consistency", "promises"},
    {"", "unsupported", "lacks"},
    {"check", "consistency", "promise"},
    {"run", "consistency", "promise"},  // of a suite
    {"matrix.options", "consistency", "promise"},
    {"gate", "min_operations", "least_operations"},
    {"gate", "min_faults", "least_faults"},
    {"gate", "min_updates_under_faults", "least_updates_under_faults"},
    {"matrix", "min_operations", "least_operations"},
    {"matrix", "min_faults", "least_faults"},
    {"matrix", "min_updates_under_faults", "least_updates_under_faults"},
    {"matrix.except", "min_operations", "least_operations"},
    {"matrix.except", "min_faults", "least_faults"},
    {"matrix.except", "min_updates_under_faults", "least_updates_under_faults"},
    {"lab", "vm_seeds", "machine_seeds"},
    {"schedule", "description", "tells"},
    {"schedule.*", "description", "tells"},
    {"mistake", "feedback", "says"},
    {"", "boot_timeout_s", "boot_patience_s"},
    {"hosts", "boot_timeout_s", "boot_patience_s"},
    {"ssh", "boot_timeout_s", "boot_patience_s"},
};

bool path_ends_with(std::string_view path, std::string_view end) {
  if (end.ends_with(".*")) {
    const std::size_t dot = path.rfind('.');
    return dot != path.npos && path.substr(0, dot) == end.substr(0, end.size() - 2);
  }
  if (path.size() == end.size() || end.empty()) return path == end;
  return path.ends_with(end) && path[path.size() - end.size() - 1] == '.';
}

constexpr std::string_view vm_as_shown = "vm", vm_as_stored = "machine";

}  // namespace

std::string stored_key(std::string_view table, std::string_view key) {
  for (const KeySpelling& each : key_spellings) {
    if (each.shown == key && path_ends_with(table, each.table)) return std::string(each.stored);
  }
  return std::string(key);
}

std::string shown_key(std::string_view table, std::string_view key) {
  for (const KeySpelling& each : key_spellings) {
    if (each.stored == key && path_ends_with(table, each.table)) return std::string(each.shown);
  }
  return std::string(key);
}

std::string stored_backend(std::string_view name) {
  return std::string(name == vm_as_shown ? vm_as_stored : name);
}

std::string shown_backend(std::string_view name) {
  return std::string(name == vm_as_stored ? vm_as_shown : name);
}

std::vector<std::string> shown_backend_names() {
  std::vector<std::string> names;
  for (const BackendTraits& traits : all_backend_traits)
    names.push_back(shown_backend(traits.name));
  return names;
}

}  // namespace faultrig
