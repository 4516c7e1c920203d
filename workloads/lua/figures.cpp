#include "workloads/lua/figures.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <stdexcept>
#include <utility>

namespace faultrig {
namespace {

double as_number(const Value& value) {
  return value.kind() == Value::Kind::integer ? static_cast<double>(value.as_integer())
                                              : value.as_real();
}

FigureLimit read_limit(const std::string& figure, const std::string& kind, const Value& bound) {
  FigureLimit limit{figure, kind};
  if (!bound.is_number()) {
    throw std::invalid_argument(fmt::format("limit `{}` of `{}` is not a number", kind, figure));
  }
  limit.bound = as_number(bound);
  if (kind == "max" || kind == "min") limit.kind = kind == "max" ? "most" : "least";
  if (limit.kind == "most" || limit.kind == "least") return limit;
  const char* const end = kind.data() + kind.size();
  const bool is_percentile = kind.starts_with('p');
  const auto [rest, error] = std::from_chars(kind.data() + 1, end, limit.percentile);
  if (is_percentile && error == std::errc() && rest == end && limit.percentile > 0 &&
      limit.percentile <= 100) {
    return limit;
  }
  throw std::invalid_argument(
      fmt::format("`{}` is not a valid limit for `{}`: write max, min, or a percentile such as p99",
                  kind, figure));
}

// The smallest sample that is not below `percent` of them.
double percentile_of(std::vector<double> samples, double percent) {
  const auto count = static_cast<double>(samples.size());
  const auto rank = static_cast<std::ptrdiff_t>(std::ceil(count * percent / 100)) - 1;
  const auto at = samples.begin() + std::clamp<std::ptrdiff_t>(rank, 0, std::ssize(samples) - 1);
  std::nth_element(samples.begin(), at, samples.end());
  return *at;
}

bool has_figure(const Figure& figure) { return !figure.samples.empty() || figure.whole > 0; }

// What is held against the limit.
double measured(const Figure& figure, const FigureLimit& limit) {
  if (figure.samples.empty()) return figure.part / figure.whole;
  return limit.kind == "least" ? *std::ranges::min_element(figure.samples)
                               : percentile_of(figure.samples, limit.percentile);
}

std::string words_of_excess(const FigureLimit& limit, double found) {
  const bool is_percentile = limit.kind != "most" && limit.kind != "least";
  return is_percentile ? fmt::format("{:g} % of `{}` are within {:.4g}, and the limit is {:g}",
                                     limit.percentile, limit.figure, found, limit.bound)
                       : fmt::format("`{}` is {:.4g}, and its limit is at {} {:g}", limit.figure,
                                     found, limit.kind, limit.bound);
}

}  // namespace

std::vector<FigureLimit> read_limits(const Value& limits) {
  std::vector<FigureLimit> all;
  const bool is_empty = limits.is_nil() || (limits.is_list() && limits.as_list().empty());
  if (is_empty) return all;
  if (!limits.is_map())
    throw std::invalid_argument("the keys of `limits` must be the names of figures");
  for (const auto& [figure, bounds] : limits.as_map()) {
    if (!bounds.is_map()) {
      throw std::invalid_argument(
          fmt::format("the limit of `{}` is written as {{most = 2}} or {{p99 = 0.5}}", figure));
    }
    for (const auto& [kind, bound] : bounds.as_map()) {
      all.push_back(read_limit(figure, kind, bound));
    }
  }
  return all;
}

void add_figures(const Figures& more, Figures& all) {
  for (const auto& [name, figure] : more) {
    Figure& sum = all[name];
    sum.part += figure.part;
    sum.whole += figure.whole;
    sum.samples.insert(sum.samples.end(), figure.samples.begin(), figure.samples.end());
  }
}

std::optional<std::string> words_of_figure(const Figure& figure) {
  if (!has_figure(figure)) return std::nullopt;
  if (figure.samples.empty()) return fmt::format("{:.4g}", figure.part / figure.whole);
  return fmt::format("half within {:.4g}, 99 % within {:.4g}, {} samples",
                     percentile_of(figure.samples, 50), percentile_of(figure.samples, 99),
                     figure.samples.size());
}

std::vector<std::pair<std::string, std::string>> words_of_figures(const Figures& figures) {
  std::vector<std::pair<std::string, std::string>> all;
  for (const auto& [name, figure] : figures) {
    all.emplace_back(name, words_of_figure(figure).value_or("nothing to measure"));
  }
  return all;
}

Verdict judge_limits(const Figures& figures, const std::vector<FigureLimit>& limits,
                     bool is_alone) {
  Verdict verdict;
  verdict.checker = limits_verdict;
  verdict.procedure = is_alone ? "over this run alone" : "over all runs";
  verdict.validity = Validity::valid;
  for (const FigureLimit& limit : limits) {
    const auto figure = figures.find(limit.figure);
    if (figure == figures.end() || !has_figure(figure->second)) {
      verdict.validity = worst(verdict.validity, Validity::unknown);
      verdict.reasons.push_back(fmt::format("`{}` was not measured", limit.figure));
      continue;
    }
    const double found = measured(figure->second, limit);
    if (limit.kind == "least" ? found >= limit.bound : found <= limit.bound) continue;
    verdict.validity = worst(verdict.validity, is_alone ? Validity::unknown : Validity::invalid);
    verdict.reasons.push_back(
        words_of_excess(limit, found) +
        (is_alone ? "; one run is a small sample: use --seeds 1..100 to measure many" : ""));
  }
  return verdict;
}

}  // namespace faultrig
