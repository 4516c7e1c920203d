#include "checkers/models/catalog.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <tuple>

#include "checkers/models/table.hpp"
#include "checkers/strings.hpp"

namespace faultrig {

namespace {

std::vector<std::string> words_in(std::string_view text) {
  const std::vector<std::string_view> words = strings::words(text);
  return {words.begin(), words.end()};
}

// Calls `visit` with every row, of whatever type.
template <typename Visit>
void for_each_row(Visit visit) {
  std::apply([&](const auto&... rows) { (visit(rows), ...); }, model_rows);
}

}  // namespace

const std::vector<ModelDescription>& model_catalog() {
  static const std::vector<ModelDescription> models = [] {
    std::vector<ModelDescription> all;
    for_each_row([&](const auto& row) {
      all.push_back({std::string(row.name), std::string(row.summary), words_in(row.operations)});
    });
    return all;
  }();
  return models;
}

std::vector<std::string> models_with(const std::set<std::string>& operations) {
  std::vector<std::string> names;
  for (const ModelDescription& model : model_catalog()) {
    const bool has_all = std::all_of(operations.begin(), operations.end(), [&](const auto& word) {
      return std::find(model.operations.begin(), model.operations.end(), word) !=
             model.operations.end();
    });
    if (has_all) names.push_back(model.name);
  }
  return names;
}

std::string canonical_model_name(std::string_view name) {
  if (is_script_name(name)) return std::string(name);
  std::string spelled(name);
  std::replace(spelled.begin(), spelled.end(), '_', '-');
  std::string found, known;
  for_each_row([&](const auto& row) {
    const std::vector<std::string> others = words_in(row.other_names);
    const bool is_it =
        row.name == spelled || std::find(others.begin(), others.end(), spelled) != others.end();
    if (is_it) found = row.name;
    known += (known.empty() ? "" : ", ") + std::string(row.name);
  });
  if (!found.empty()) return found;
  throw std::invalid_argument(fmt::format("unknown model \"{}\"; the models are {}", name, known));
}

}  // namespace faultrig
