// The formats of faultrig's input files, put together from the declarations of all layers.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/plan/keys/key.hpp"

namespace faultrig {

// Returns the root key of each format by name: manifest, plan, suite, lab and their auxiliary
// files.
const std::map<std::string, Key>& input_formats();

// Returns the declaration of a table or value that input formats share by name, such as "nemesis".
// Throws std::out_of_range for an unknown name.
const Key& shared_definition(const std::string& name);

// The keys that `--set` takes whatever the target, such as "workload.keys".
std::vector<std::string> settable_keys();

}  // namespace faultrig
