// Merges an override file, or a further YAML document, into a compose file.
//
// Source: docs.docker.com/reference/compose-file/merge. Cost: quadratic in the length of a list.
#pragma once

#include <string>

#include "live/compose/yaml_tree.hpp"

namespace faultrig::live {

// The file that Compose merges into `file` without being told to, such as compose.override.yaml
// beside compose.yaml. Empty if there is none.
std::string override_file_of(const std::string& file);

// Merges the compose document `more` into `base`, by Compose's rules for override files. If two
// mounts have the same target, the last one wins.
void merge_override(YamlTree& base, YamlTree more);

}  // namespace faultrig::live
