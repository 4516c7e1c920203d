// Tests for `faultrig doctor` whether this host can run the local backend. It tries each feature
// and cleans up, instead of checking versions.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace faultrig::live {

// The result of testing one feature of the host.
struct Probe {
  std::string name;  // "tun device"
  bool ok = false;
  std::string why;          // why it is unavailable; if `ok`, sometimes what was found
  std::string remedy;       // the one command that fixes it; empty when there is none
  std::string lost;         // what cannot be done without it; "" when nothing is lost
  bool is_required = true;  // without it nothing runs
};

// Tests each feature, which takes some tens of milliseconds. A missing feature never causes an
// exception. Call it before any thread exists.
std::vector<Probe> probe_machine(const std::filesystem::path& runs);

}  // namespace faultrig::live
