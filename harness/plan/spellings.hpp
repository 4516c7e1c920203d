// Keys and backends that users know by another name than the one that is stored.
//
// Stored plans and JSON keep the names of format 1. Files and flags may use either name, and
// messages show the usual one.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace faultrig {

// Returns the name under which a key is stored, given either of its names. `table` is the dotted
// path of the key's table, or empty for the top level.
std::string stored_key(std::string_view table, std::string_view key);
// Returns the name that users see for a key of this table, which may differ from the stored one.
std::string shown_key(std::string_view table, std::string_view key);

// Returns the name under which a backend is stored, given either of its names.
std::string stored_backend(std::string_view name);
// Returns the name that users see for a backend, which may differ from the stored one.
std::string shown_backend(std::string_view name);
std::vector<std::string> shown_backend_names();

}  // namespace faultrig
