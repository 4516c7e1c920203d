#include "campaign/suite/selection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <numeric>
#include <tuple>

#include "checkers/history/whole.hpp"
#include "harness/backend_traits.hpp"
#include "harness/errors.hpp"
#include "harness/node/hashing.hpp"

namespace faultrig {
namespace {

constexpr std::string_view repetition = "/run=";  // at the end of an id

constexpr std::array<std::string_view, 3> way_words = {"hash", "slice", "balanced"};
constexpr std::uint64_t max_shards = 100'000;

UsageError no_shard(std::string_view text) {
  return UsageError(fmt::format("--shard `{}` is not a valid shard", text),
                    "write --shard hash:2/4 for the second of four shards; the other methods are "
                    "slice: and balanced:");
}

std::uint64_t part_of_shard(std::string_view digits, std::string_view shard) {
  const auto number = whole<std::uint64_t>(digits);
  if (!number) throw no_shard(shard);
  return *number;
}

// Longest first, each to the shard that has least (Graham 1969: at most a third above the best).
// Cells that are new take as long as the average.
std::vector<std::uint64_t> balanced_shards(const std::vector<Cell>& cells, std::uint64_t shards,
                                           const SuiteResults& earlier) {
  std::map<std::string_view, double> known;
  double sum = 0;
  for (const CellResult& cell : earlier.cells) {
    if (cell.status == CellStatus::not_run) continue;
    known.emplace(cell.id, cell.seconds);
    sum += cell.seconds;
  }
  const double usual = known.empty() ? 1 : sum / static_cast<double>(known.size());
  const auto time_of = [&](std::size_t cell) {
    const auto found = known.find(cells[cell].id);
    return found == known.end() ? usual : found->second;
  };
  std::vector<std::size_t> order(cells.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::stable_sort(order.begin(), order.end(),
                   [&](std::size_t a, std::size_t b) { return time_of(a) > time_of(b); });
  std::multimap<double, std::uint64_t> loads;
  for (std::uint64_t shard = 1; shard <= shards; ++shard) loads.emplace(0, shard);
  std::vector<std::uint64_t> result(cells.size());
  for (const std::size_t cell : order) {
    auto least = loads.extract(loads.begin());
    result[cell] = least.mapped();
    least.key() += time_of(cell);
    loads.insert(std::move(least));
  }
  return result;
}

}  // namespace

std::vector<Cell> with_ids_like(std::vector<Cell> cells, const std::vector<std::string>& patterns) {
  if (patterns.empty()) return cells;
  std::erase_if(cells, [&](const Cell& cell) {
    return std::none_of(patterns.begin(), patterns.end(),
                        [&](const std::string& pattern) { return matches(cell.id, pattern); });
  });
  return cells;
}

void add_older_results(SuiteResults& later, SuiteResults older) {
  std::map<std::string, CellResult> cells;
  for (CellResult& cell : older.cells) {
    if (cell.status == CellStatus::not_run) continue;
    cell.id.resize(std::min(cell.id.size(), cell.id.rfind(repetition)));
    const auto [at, is_new] = cells.try_emplace(cell.id, cell);
    if (!is_new && at->second.status < cell.status) at->second = std::move(cell);
  }
  for (const CellResult& cell : later.cells) cells.erase(cell.id);
  for (auto& [id, cell] : cells) later.cells.push_back(std::move(cell));
}

std::vector<Cell> not_passed_in(std::vector<Cell> cells, const SuiteResults& earlier) {
  std::map<std::string_view, const CellResult*> known;
  for (const CellResult& cell : earlier.cells) known.emplace(cell.id, &cell);
  std::vector<Cell> left;
  for (Cell& cell : cells) {
    const auto found = known.find(cell.id);
    if (found != known.end()) {
      if (is_passing_status(found->second->status)) continue;
      const std::string& seed = found->second->seed;
      if (!cell.seed && !seed.empty()) cell.seed = std::strtoull(seed.c_str(), nullptr, 10);
    }
    left.push_back(std::move(cell));
  }
  return left;
}

std::vector<Cell> repeated(const std::vector<Cell>& cells, int times) {
  if (times == 1) return cells;
  std::vector<Cell> all;
  for (int i = 1; i <= times; ++i) {
    for (Cell cell : cells) {
      if (i > 1 && cell.seed && traits_of(cell.backend).is_deterministic) {
        cell.seed = fresh_seed(*cell.seed, fmt::format("{}/run={}", cell.id, i));
      }
      cell.id += fmt::format("{}{}", repetition, i);
      cell.round = cell.round * static_cast<std::uint64_t>(times) + static_cast<std::uint64_t>(i);
      all.push_back(std::move(cell));
    }
  }
  return all;
}

std::vector<Cell> most_valuable_first(std::vector<Cell> cells,
                                      const std::set<std::string>& failed) {
  for (Cell& cell : cells) cell.comes_first = cell.is_regression || failed.contains(cell.id);
  std::stable_sort(cells.begin(), cells.end(), [&](const Cell& a, const Cell& b) {
    const auto key = [&](const Cell& cell) {
      return std::tuple(!cell.is_regression, !failed.contains(cell.id), cell.round);
    };
    return key(a) < key(b);
  });
  return cells;
}

Shard parse_shard(std::string_view text) {
  Shard shard;
  std::string_view rest = text;
  if (const std::size_t colon = text.find(':'); colon != std::string_view::npos) {
    const auto way = std::find(way_words.begin(), way_words.end(), text.substr(0, colon));
    if (way == way_words.end()) throw no_shard(text);
    shard.way = static_cast<Shard::Way>(way - way_words.begin());
    rest.remove_prefix(colon + 1);
  }
  const std::size_t slash = rest.find('/');
  if (slash == std::string_view::npos) throw no_shard(text);
  shard.number = part_of_shard(rest.substr(0, slash), text);
  shard.shard_count = part_of_shard(rest.substr(slash + 1), text);
  if (shard.number < 1 || shard.number > shard.shard_count || shard.shard_count > max_shards) {
    throw UsageError(fmt::format("--shard `{}`: shards are numbered from 1 to {}", text,
                                 std::clamp<std::uint64_t>(shard.shard_count, 1, max_shards)),
                     "if your CI system counts from 0, add 1");
  }
  return shard;
}

std::string to_string(const Shard& shard) {
  return fmt::format("{}:{}/{}", way_words.at(static_cast<std::size_t>(shard.way)), shard.number,
                     shard.shard_count);
}

std::vector<Cell> cells_of(const Shard& shard, std::vector<Cell> cells,
                           const SuiteResults& earlier) {
  if (shard.shard_count == 1) return cells;
  std::vector<std::uint64_t> shards;
  if (shard.way == Shard::Way::balanced)
    shards = balanced_shards(cells, shard.shard_count, earlier);
  std::vector<Cell> mine;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    const std::uint64_t at =
        shard.way == Shard::Way::hash
            ? stable_hash(std::string_view(cells[i].id)) % shard.shard_count + 1
        : shard.way == Shard::Way::slice ? i % shard.shard_count + 1
                                         : shards[i];
    if (at == shard.number) mine.push_back(std::move(cells[i]));
  }
  return mine;
}

}  // namespace faultrig
