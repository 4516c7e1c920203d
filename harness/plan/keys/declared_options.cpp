#include "harness/plan/keys/declared_options.hpp"

#include "harness/plan/toml_reader.hpp"

namespace faultrig {

DeclaredOptions::DeclaredOptions(const Options& options, const Key& table)
    : Options(options), table_(&table) {
  expect_only(table.names());
}

DeclaredOptions::DeclaredOptions(const TomlTable& toml, const Key& table)
    : Options(toml.options), table_(&table) {
  toml.expect_only_tables(table.table_names());
  expect_only(table.names());
}

DeclaredOptions plain_table(const TomlTable& parent, const Key& parent_keys, const char* name) {
  return {parent.table(name).plain(), parent_keys.at(name)};
}

}  // namespace faultrig
