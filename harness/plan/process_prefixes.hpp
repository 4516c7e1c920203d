// A node with [[node.processes]] has one log, in which each line begins with its program's name, as
// in "server | listening". Users write their patterns for the program's own lines.
#pragma once

#include "harness/plan/manifest.hpp"

namespace faultrig {

// Lets `^` match after such a prefix too, in the log patterns of the manifest and its services.
void allow_process_prefixes(TargetManifest& manifest);

}  // namespace faultrig
