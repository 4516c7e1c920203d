// The flags of a bundled target's program: `--name value` pairs and --help, nothing more. Small on
// purpose: a target depends on no command-line library.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/node/node.hpp"

namespace faultrig::host {

struct Flag {
  std::string name;         // without the dashes
  std::string placeholder;  // "DIR"
  std::string help;
  bool required = false;
};

class Flags {
 public:
  // Throws UsageError if a flag is unknown (suggesting the nearest), has no value, is repeated, or
  // is required and missing.
  Flags(const std::vector<Flag>& known, const std::vector<std::string>& arguments);

  bool wants_help() const { return wants_help_; }
  bool has(const std::string& name) const { return values_.contains(name); }
  // Returns the flag's value, or `fallback` if it was not given.
  std::string text(const std::string& name, std::string_view fallback = "") const;
  // Returns the flag's value, or `fallback` if it was not given. Throws UsageError if the value is
  // not an integer in [low, high].
  std::int64_t integer(const std::string& name, std::int64_t fallback, std::int64_t low,
                       std::int64_t high) const;
  // Parses a value such as "n1=10.0.0.1:7000,n2=...". Throws UsageError.
  std::map<NodeName, std::string> peers(const std::string& name) const;

 private:
  std::map<std::string, std::string> values_;
  bool wants_help_ = false;
};

// Returns the help text, with one line for each flag.
std::string help_of(const std::vector<Flag>& flags);

// A parsed address such as "10.77.1.1:7000". See address.cpp.
struct Address {
  std::string ip;
  std::uint16_t port = 0;
};

// Throws UsageError when the text is not NUMERIC-ADDRESS:PORT.
Address parse_address(const std::string& text);

}  // namespace faultrig::host
