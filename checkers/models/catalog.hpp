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

// Models that have all of these operations, in the order of the catalogue.
std::vector<std::string> models_with(const std::set<std::string>& operations);

// Whether the name is that of a file with a model in it: my_model.lua.
inline bool is_script_name(std::string_view name) { return has_file_ending(name, ".lua"); }

// The catalogue's spelling of a name (cas_register -> cas-register).
// Throws std::invalid_argument naming the known ones.
std::string canonical_model_name(std::string_view name);

}  // namespace faultrig
