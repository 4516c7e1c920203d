#include "experiment/service_limits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <optional>

#include "checkers/built_in_checks.hpp"
#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "harness/run/service.hpp"

namespace faultrig {
namespace {

[[noreturn]] void refuse(std::string_view limit) {
  throw UsageError(fmt::format("`{}` is not a valid limit", limit),
                   "write for example p99 < 200ms, read p95 < 20ms, errors < 1% or rate > 100");
}

// The number, and the unit behind it.
std::pair<double, std::string_view> amount_in(std::string_view text, std::string_view limit) {
  double number = 0;
  const char* const last = text.end();
  const auto [end, error] = std::from_chars(text.begin(), last, number);
  if (error != std::errc() || !std::isfinite(number) || number < 0) refuse(limit);
  return {number, strings::trim({end, static_cast<std::size_t>(last - end)}, " ")};
}

// p99, p99.9, max.
std::optional<double> quantile_of(std::string_view name) {
  if (name == "max") return 1;
  if (name == "median") return 0.5;
  if (!name.starts_with('p')) return std::nullopt;
  double percent = 0;
  const char* const last = name.data() + name.size();
  const auto [end, error] = std::from_chars(name.data() + 1, last, percent);
  const bool is_percent = error == std::errc() && end == last && percent > 0 && percent <= 100;
  return is_percent ? std::optional(percent / 100) : std::nullopt;
}

void read_amount(std::string_view text, ServiceLimit& limit) {
  const auto [number, unit] = amount_in(text, limit.words);
  switch (limit.figure) {
    case ServiceLimit::Figure::latency:
      if (unit != "ms" && unit != "s") refuse(limit.words);
      limit.amount = unit == "s" ? number * 1'000 : number;
      return;
    case ServiceLimit::Figure::errors:
      if (unit != "%" || number > 100) refuse(limit.words);
      limit.amount = number / 100;
      return;
    case ServiceLimit::Figure::rate:
      if (!unit.empty()) refuse(limit.words);
      limit.amount = number;
      return;
  }
}

ServiceLimit read_service_limit(std::string_view text) {
  ServiceLimit limit;
  limit.words = text;
  const std::size_t sign = text.find_first_of("<>");
  if (sign == std::string_view::npos) refuse(text);
  limit.is_below = text[sign] == '<';
  std::string_view name = strings::trim(text.substr(0, sign), " ");
  if (const std::size_t space = name.rfind(' '); space != std::string_view::npos) {
    limit.kind = strings::trim(name.substr(0, space), " ");
    name = name.substr(space + 1);
  }
  if (const std::optional<double> quantile = quantile_of(name)) {
    limit.quantile = *quantile;
  } else if (name == "errors") {
    limit.figure = ServiceLimit::Figure::errors;
  } else if (name == "rate") {
    limit.figure = ServiceLimit::Figure::rate;
  } else {
    refuse(text);
  }
  read_amount(strings::trim(text.substr(sign + 1), " "), limit);
  return limit;
}

// What the requests of the main phase came to, as far as a limit looks at them.
struct Measured {
  std::size_t requests = 0, errors = 0;
  std::vector<double> latencies;  // milliseconds, of successes
};

Measured measure(const ServiceLimit& limit, std::span<const Operation> operations,
                 Time main_ended) {
  Measured measured;
  for (const Operation& operation : operations) {
    if (operation.invoke_time >= main_ended) continue;
    if (!limit.kind.empty() && operation.f != limit.kind) continue;
    ++measured.requests;
    if (!is_answered(operation)) ++measured.errors;
    if (operation.outcome != Outcome::ok || !operation.complete_time) continue;
    const Duration took = *operation.complete_time - operation.invoke_time;
    measured.latencies.push_back(std::chrono::duration<double, std::milli>(took).count());
  }
  return measured;
}

// The smallest that so many of the values do not exceed (nearest rank).
double at_quantile(std::vector<double>& values, double quantile) {
  const double rank = std::ceil(quantile * static_cast<double>(values.size()));
  const auto place = static_cast<std::ptrdiff_t>(std::max(rank, 1.0)) - 1;
  std::nth_element(values.begin(), values.begin() + place, values.end());
  return values[static_cast<std::size_t>(place)];
}

std::optional<double> figure_of(const ServiceLimit& limit, std::span<const Operation> operations,
                                const RunRecord& record) {
  Measured measured = measure(limit, operations, *record.main_ended);
  switch (limit.figure) {
    case ServiceLimit::Figure::latency:
      if (measured.latencies.empty()) return std::nullopt;
      return at_quantile(measured.latencies, limit.quantile);
    case ServiceLimit::Figure::errors:
      if (measured.requests == 0) return std::nullopt;
      return static_cast<double>(measured.errors) / static_cast<double>(measured.requests);
    case ServiceLimit::Figure::rate:
      break;
  }
  const Duration lasted = *record.main_ended - record.ready.value_or(Time{});
  const double seconds = std::chrono::duration<double>(lasted).count();
  if (seconds <= 0) return std::nullopt;
  return static_cast<double>(measured.latencies.size()) / seconds;
}

std::string figure_words(const ServiceLimit& limit, double figure) {
  switch (limit.figure) {
    case ServiceLimit::Figure::latency:
      return fmt::format("{:.1f} ms", figure);
    case ServiceLimit::Figure::errors:
      return fmt::format("{:.2f} %", figure * 100);
    case ServiceLimit::Figure::rate:
      return fmt::format("{:.1f} per second", figure);
  }
  return "";
}

}  // namespace

std::vector<ServiceLimit> read_service_limits(std::string_view text) {
  std::vector<ServiceLimit> limits;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(",;"), text.size());
    const std::string_view part = strings::trim(text.substr(0, end), " ");
    if (!part.empty()) limits.push_back(read_service_limit(part));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return limits;
}

Verdict judge_service_limits(const std::vector<ServiceLimit>& limits,
                             std::span<const Operation> operations, const RunRecord& record) {
  Verdict verdict;
  verdict.checker = checks::service_limits;
  verdict.validity = Validity::valid;
  BrokenProperties evidence;
  for (const ServiceLimit& limit : limits) {
    const std::optional<double> figure =
        record.main_ended ? figure_of(limit, operations, record) : std::nullopt;
    if (!figure) {
      verdict.validity = worst(verdict.validity, Validity::unknown);
      verdict.reasons.push_back(fmt::format("{}: there was nothing to measure", limit.words));
      continue;
    }
    const std::string words = figure_words(limit, *figure);
    verdict.statistics.emplace_back(limit.words, words);
    verdict.procedure +=
        fmt::format("{}{}: {}", verdict.procedure.empty() ? "" : "; ", limit.words, words);
    if (limit.is_below ? *figure < limit.amount : *figure > limit.amount) continue;
    verdict.validity = Validity::invalid;
    verdict.reasons.push_back(
        fmt::format("{} was not met: the measured value is {}", limit.words, words));
    evidence.findings.push_back({"limit", verdict.reasons.back(), {}, {}});
  }
  if (verdict.validity != Validity::invalid) return verdict;
  evidence.counts = {{"limit", evidence.findings.size()}};
  verdict.evidence = std::move(evidence);
  return verdict;
}

}  // namespace faultrig
