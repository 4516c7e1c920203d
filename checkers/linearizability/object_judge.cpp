#include "checkers/linearizability/object_judge.hpp"

#include <fmt/format.h>

#include <map>
#include <stdexcept>
#include <tuple>
#include <utility>

#include "checkers/linearizability/model_behind.hpp"
#include "checkers/linearizability/model_checker.hpp"
#include "checkers/models/catalog.hpp"
#include "checkers/models/table.hpp"

namespace faultrig {
namespace {

template <typename Model>
ModelMaker maker_of(const ModelRow<Model>&) {
  return make_model<Model>;
}

}  // namespace

std::string procedures_of(std::string_view model, std::span<const ObjectResult> results) {
  std::map<std::string, std::size_t> deciders;
  for (const ObjectResult& result : results) {
    if (!result.procedure.empty()) ++deciders[result.procedure];
  }
  std::string text = fmt::format("model {}", model);
  if (results.size() != 1) text += fmt::format(", {} keys", results.size());
  std::string separator = ": ";
  for (const auto& [procedure, keys] : deciders) {
    text += separator + procedure;
    if (deciders.size() > 1) text += fmt::format(" ({})", keys);
    separator = ", ";
  }
  return text;
}

std::unique_ptr<ObjectJudge> make_object_judge(std::string_view model, Value initial) {
  const std::string name = canonical_model_name(model);
  if (is_script_name(name)) {
    if (make_scripted_judge != nullptr) return make_scripted_judge(name, std::move(initial));
    throw std::invalid_argument("this program has no interpreter for " + name);
  }
  ModelMaker make = nullptr;
  const auto look_at = [&](const auto& row) {
    if (row.name == name) make = maker_of(row);
  };
  std::apply([&](const auto&... rows) { (look_at(rows), ...); }, model_rows);
  return make_model_judge({name, std::move(initial), make});
}

}  // namespace faultrig
