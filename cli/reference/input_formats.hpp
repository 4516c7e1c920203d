// The formats of faultrig's input files, put together from the declarations of all layers.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/plan/keys/key.hpp"

namespace faultrig {

// By name: manifest, plan, suite, lab, and the smaller files beside them.
const std::map<std::string, Key>& input_formats();

// What a key's `definition` names. Throws std::out_of_range if nothing has that name.
const Key& shared_definition(const std::string& name);

// The keys that `--set` takes whatever the target, such as "workload.keys".
std::vector<std::string> settable_keys();

}  // namespace faultrig
