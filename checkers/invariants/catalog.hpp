// Looks up the invariant checkers by name, for `faultrig check --checker NAME`.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/checker.hpp"

namespace faultrig {

// The guarantee to check against, for checkers that support more than one.
enum class Promise {
  customary,     // the checker's default, as in the work that it is based on
  eventual,      // acknowledged writes must appear in the final reads
  linearizable,  // acknowledged writes must appear in every read that begins later
};

struct InvariantDescription {
  std::string name;
  std::string summary;
};

const std::vector<InvariantDescription>& invariant_catalog();

// Returns the checker with this name, or nullptr if there is none. '_' may be written for '-'.
std::unique_ptr<Checker> make_invariant_checker(std::string_view name,
                                                Promise promise = Promise::customary);

}  // namespace faultrig
