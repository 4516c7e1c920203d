// The models by name: the table behind `faultrig list models` and behind the checkers that take a
// model. Cost: none.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/text_lines.hpp"

namespace faultrig {

struct ModelDescription {
  std::string name;
  std::string summary;
  std::vector<std::string> operations;
};

const std::vector<ModelDescription>& model_catalog();

// Returns the names of the models that support all of these operations, in catalog order.
std::vector<std::string> models_with(const std::set<std::string>& operations);

// Returns whether the name refers to a model in a script, such as my_model.lua.
inline bool is_script_name(std::string_view name) { return has_file_ending(name, ".lua"); }

// Returns the catalog's spelling of a name or alias (cas_register -> cas-register), or a script's
// name unchanged. Throws std::invalid_argument, with a list of the known models, for anything else.
std::string canonical_model_name(std::string_view name);

}  // namespace faultrig
