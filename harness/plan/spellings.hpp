// Keys and backends that users know by another name than the one that is stored.
//
// Stored plans and JSON keep the names of format 1. Files and flags may use either name, and
// messages show the usual one.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace faultrig {

// These translate a key to its stored name, and to the name that users see. `table` is the dotted
// path of the key's table, or empty for the top level.
std::string stored_key(std::string_view table, std::string_view key);
std::string shown_key(std::string_view table, std::string_view key);

// These translate a backend's name in the same way.
std::string stored_backend(std::string_view name);
std::string shown_backend(std::string_view name);
std::vector<std::string> shown_backend_names();

}  // namespace faultrig
