#include "cli/completion.hpp"

#include <algorithm>
#include <iterator>

#include "checkers/invariants/catalog.hpp"
#include "checkers/models/catalog.hpp"
#include "cli/commands.hpp"
#include "harness/errors.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/spellings.hpp"
#include "runner/backend.hpp"
#include "runner/bundled.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

struct Place {
  std::string_view command, option, kind;
};

constexpr Place places[] = {
    {"run", "target", "targets"},
    {"run", "--plan", "plans"},
    {"run", "--bug", "bugs"},
    {"run", "--faults", "faults"},
    {"run", "--backend", "backends"},
    {"run", "--workload", "workloads"},
    {"check", "--model", "models"},
    {"check", "--checker", "checkers"},
    {"selftest", "--target", "targets"},
    {"selftest", "--bug", "bugs"},
    {"list", "what", "lists"},
    {"list", "--backend", "backends"},
    {"grade", "lab", "labs"},
    {"lab", "lab", "labs"},
};

template <typename List, typename Name>
std::vector<std::string> names_in(const List& list, Name name) {
  std::vector<std::string> names;
  std::ranges::transform(list, std::back_inserter(names),
                         [&](const auto& entry) { return std::string(entry.*name); });
  return names;
}

std::vector<std::string> bugs_of(const std::string& target) {
  try {
    return names_in(find_target(target).bugs, &PlantedBug::name);
  } catch (const UsageError&) {
    return {};  // not written yet, or not to its end
  }
}

}  // namespace

std::string_view kind_of_words(std::string_view command, std::string_view option) {
  const auto* const found = std::ranges::find_if(places, [&](const Place& place) {
    return place.command == command && place.option == option;
  });
  return found == std::end(places) ? std::string_view() : found->kind;
}

std::vector<std::string> words_of_kind(std::string_view kind, const std::string& target) {
  if (kind == "targets") return bundled_targets();
  if (kind == "plans") return bundled_plans();
  if (kind == "bugs") return bugs_of(target);
  if (kind == "faults") {
    std::vector<std::string> words = fault_words();
    words.emplace_back("none");
    return words;
  }
  if (kind == "backends") return shown_backend_names();
  if (kind == "workloads") return names_in(workload_catalog(), &WorkloadDescription::name);
  if (kind == "models") return names_in(model_catalog(), &ModelDescription::name);
  if (kind == "checkers") return names_in(invariant_catalog(), &InvariantDescription::name);
  if (kind == "lists") return listable();
  if (kind == "labs") return subfolders_with(share_folder() / "labs", "lab.toml");
  return {};
}

}  // namespace faultrig
