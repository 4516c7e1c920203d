// The hidden seeds of a shipped lab are in every copy of faultrig. A course replaces them with
// seeds that derive from a secret of its own.
#pragma once

#include <string>

#include "campaign/grade/lab.hpp"

namespace faultrig {

// Replaces each hidden seed with one that selects the same schedule. Knowing some of the new seeds
// tells nothing about the others. Does nothing if `secret_file` is empty. Throws UsageError if the
// secret is too short, EnvironmentError if it cannot be read.
void derive_hidden_seeds(Lab& lab, const std::string& secret_file);

// Prints a warning if the lab's hidden seeds are those of a shipped lab.
void warn_of_public_seeds(const Lab& lab);

}  // namespace faultrig
