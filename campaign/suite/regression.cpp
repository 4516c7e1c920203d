#include "campaign/suite/regression.hpp"

#include <fmt/format.h>

#include <map>
#include <set>

#include "campaign/suite/suite_keys.hpp"
#include "checkers/history/whole.hpp"
#include "harness/backend_traits.hpp"
#include "harness/plan/keys/declared_options.hpp"
#include "harness/plan/toml_reader.hpp"

namespace faultrig {
namespace {

struct KeptSeed {
  std::string cell;
  std::uint64_t seed = 0;
  std::string image;
  friend auto operator<=>(const KeptSeed&, const KeptSeed&) = default;
};

std::uint64_t kept_number(const Options& entry) {
  // A seed above 2^63 stands in quotes, since TOML has no such number.
  const auto found = entry.entries().find("seed");
  const std::string text = found == entry.entries().end()    ? ""
                           : found->second.value.is_string() ? found->second.value.as_string()
                                                             : found->second.value.to_string();
  if (const auto number = whole<std::uint64_t>(text)) return *number;
  throw entry.error("seed", "`seed` is missing or is not an integer", "write seed = 4711");
}

std::vector<KeptSeed> read_kept_seeds(std::string_view toml, const std::string& file) {
  const TomlTable root = read_toml(toml, file);
  const DeclaredOptions file_options(root, declared::kept_seeds());
  std::vector<KeptSeed> seeds;
  for (const TomlTable& entry : root.list("seed")) {
    const DeclaredOptions options(entry.plain(), file_options.key("seed"));
    seeds.push_back({options.text("cell", ""), kept_number(options), options.text("image", "")});
  }
  return seeds;
}

std::string without_seed(const std::string& id) { return id.substr(0, id.rfind("/seed=")); }

}  // namespace

void add_regression_seeds(std::string_view toml, const std::string& file, Suite& suite) {
  std::map<std::string, Cell> combinations;
  std::map<std::string, std::size_t> places;
  for (std::size_t i = 0; i < suite.cells.size(); ++i) {
    combinations.try_emplace(id_of(suite.cells[i], ""), suite.cells[i]);
    places.emplace(suite.cells[i].id, i);
  }
  for (const KeptSeed& kept : read_kept_seeds(toml, file)) {
    const auto combination = combinations.find(kept.cell);
    if (combination == combinations.end()) continue;
    Cell cell = combination->second;
    cell.seed = kept.seed;
    cell.is_regression = true;
    cell.round = 0;
    cell.id = id_of(cell, fmt::format("{}", kept.seed));
    const auto [place, is_new] = places.emplace(cell.id, suite.cells.size());
    if (is_new) {
      suite.cells.push_back(std::move(cell));
    } else {
      suite.cells[place->second].is_regression = true;
      suite.cells[place->second].round = 0;
    }
  }
}

std::string new_regression_seeds(std::string_view toml, const std::string& file,
                                 const SuiteResults& results) {
  const std::vector<KeptSeed> kept = read_kept_seeds(toml, file);
  std::set<KeptSeed> known(kept.begin(), kept.end());
  std::string text;
  for (const CellResult& cell : results.cells) {
    if (cell.status != CellStatus::anomaly || !traits_of(cell.backend).is_deterministic) continue;
    KeptSeed seed{without_seed(cell.id), std::stoull(cell.seed), cell.image};
    if (!known.insert(seed).second) continue;
    const bool is_long = seed.seed > static_cast<std::uint64_t>(INT64_MAX);
    text += fmt::format("\n[[seed]]\ncell = {}\nseed = {}\nfound = {}\n",
                        toml_value(Value(seed.cell)), is_long ? "\"" + cell.seed + "\"" : cell.seed,
                        toml_value(Value(cell.findings.empty() ? "" : cell.findings.front())));
    if (!cell.image.empty()) text += fmt::format("image = {}\n", toml_value(Value(cell.image)));
  }
  return text;
}

std::vector<std::string> changed_image_warnings(std::string_view toml, const std::string& file,
                                                const SuiteResults& results) {
  std::map<std::string, std::set<std::string>> images;  // by the id of the cell
  for (const KeptSeed& kept : read_kept_seeds(toml, file)) {
    if (kept.image.empty()) continue;
    images[fmt::format("{}/seed={}", kept.cell, kept.seed)].insert(kept.image);
  }
  std::vector<std::string> warnings;
  for (const CellResult& cell : results.cells) {
    const auto known = images.find(cell.id);
    if (cell.image.empty() || known == images.end() || known->second.contains(cell.image)) continue;
    warnings.push_back(fmt::format(
        "{}: the VM image has changed since this seed failed, so it is no longer the same run, and "
        "a pass does not show that the failure is fixed",
        cell.id));
  }
  return warnings;
}

}  // namespace faultrig
