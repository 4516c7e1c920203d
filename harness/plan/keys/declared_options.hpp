// A table of an input file together with its declaration. It has no unknown keys, and reading a
// key needs only its name.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/keys/key.hpp"
#include "harness/plan/options.hpp"

namespace faultrig {

struct TomlTable;

// Options whose defaults and valid ranges come from the declaration of their table.
class DeclaredOptions : public Options {
 public:
  // Throws UsageError for the first unknown key, with its location and the closest valid key. The
  // declaration must outlive this object.
  DeclaredOptions(const Options& options, const Key& table);
  // The same for a table that may contain tables, whose names are checked too.
  DeclaredOptions(const TomlTable& toml, const Key& table);

  // Returns the declaration of the named key. Throws std::logic_error if there is none.
  const Key& key(std::string_view name) const { return table_->at(name); }

  // The forms with a second argument are for defaults that depend on something else.
  using Options::boolean;
  using Options::integer;
  using Options::milliseconds;
  using Options::text;
  using Options::texts;
  bool boolean(std::string_view name) const { return key(name).boolean(*this); }
  std::int64_t integer(std::string_view name) const { return key(name).integer(*this); }
  std::int64_t integer(std::string_view name, std::int64_t if_absent) const {
    return key(name).integer(*this, if_absent);
  }
  int small_integer(std::string_view name) const { return static_cast<int>(integer(name)); }
  std::chrono::milliseconds milliseconds(std::string_view name) const {
    return key(name).milliseconds(*this);
  }
  std::string text(std::string_view name) const { return key(name).text(*this); }
  std::vector<std::string> texts(std::string_view name) const { return texts(key(name).name, {}); }

 private:
  const Key* table_;
};

// The table `name` of `parent`, which may contain only plain values. It is empty if it is absent.
DeclaredOptions plain_table(const TomlTable& parent, const Key& parent_keys, const char* name);

}  // namespace faultrig
