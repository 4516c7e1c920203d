#include "campaign/seeds.hpp"

#include <fmt/format.h>

#include <numeric>
#include <optional>

#include "checkers/history/whole.hpp"

namespace faultrig {

std::vector<std::uint64_t> SeedRange::all() const {
  std::vector<std::uint64_t> seeds(count());
  std::iota(seeds.begin(), seeds.end(), first);
  return seeds;
}

SeedRange read_seed_range(std::string_view text, std::string_view name, std::uint64_t most) {
  constexpr std::string_view dots = "..";
  const std::size_t at = text.find(dots);
  const auto first = whole<std::uint64_t>(text.substr(0, at));
  const auto last =
      at == std::string_view::npos ? first : whole<std::uint64_t>(text.substr(at + dots.size()));
  if (!first || !last || *first > *last) {
    throw UsageError(fmt::format("{} `{}` is not a valid seed or range of seeds", name, text),
                     "write for example 7 or 1..1000, with the lower seed first");
  }
  if (*last - *first >= most) {
    throw UsageError(
        fmt::format("{} `{}` is too large a range: the maximum is {} seeds", name, text, most),
        "write for example 1..1000");
  }
  return {*first, *last};
}

std::vector<SeedRange> read_seed_ranges(const Options& options, const std::string& key,
                                        std::uint64_t most) {
  const auto given = options.entries().find(key);
  if (given == options.entries().end()) return {};
  const Value& value = given->second.value;
  std::vector<SeedRange> ranges;
  for (const Value& item : value.is_list() ? value.as_list() : Value::List{value}) {
    try {
      ranges.push_back(
          read_seed_range(item.is_string() ? item.as_string() : item.to_string(), key, most));
    } catch (const UsageError& error) {
      throw options.error(key, error.message,
                          fmt::format("write {0} = \"1..10\" or {0} = [3, 7]", key));
    }
  }
  return ranges;
}

}  // namespace faultrig
