#include "experiment/service_limits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <optional>
#include <utility>

#include "checkers/built_in_checks.hpp"
#include "checkers/strings.hpp"
#include "harness/client.hpp"
#include "harness/errors.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/node/message.hpp"
#include "harness/run/operation_errors.hpp"
#include "harness/run/service.hpp"
#include "nemesis/partition.hpp"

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
    // A node may itself respond that the request has timed out.
    if (operation.outcome == Outcome::info || !is_answered(operation)) ++measured.errors;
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

// Whether a partition has cut a link between this node and a machine that is no node.
bool cuts_clients_off(const FaultRecord& fault, const NodeName& node, const RunRecord& record) {
  const Value* const links = fault.order.is_map() ? fault.order.find("links") : nullptr;
  if (links == nullptr) return false;
  const auto is_client = [&](const std::string& name) {
    return std::ranges::count(record.nodes, name, &NodeRecord::name) == 0;
  };
  return std::ranges::any_of(links->as_list(), [&](const Value& text) {
    const std::optional<Link> link = link_from(text.as_string());
    return link && ((link->to == node && is_client(link->from)) ||
                    (link->from == node && is_client(link->to)));
  });
}

bool keeps_clients_away(const FaultRecord& fault, const NodeName& node, const RunRecord& record) {
  if (fault_family_from(fault.family) == FaultFamily::partition) {
    return cuts_clients_off(fault, node, record);
  }
  return fault.targets.empty() || std::ranges::count(fault.targets, node) > 0;
}

// Whether a fault may have come between this request and its node.
bool is_excused(const Operation& operation, const RunRecord& record) {
  const Time ended = operation.complete_time.value_or(Time::max());
  // The test of progress cuts nodes off from everybody.
  const bool is_in_test = record.plan.progress.count() > 0 && ended > record.main_ended &&
                          operation.invoke_time < record.healed.value_or(Time::max());
  if (is_in_test) return true;
  // A connection needs some time to come back.
  const Duration grace = record.plan.timeout;
  return std::ranges::any_of(record.faults, [&](const FaultRecord& fault) {
    if (fault.started > ended) return false;
    if (fault.ended && *fault.ended + grace < operation.invoke_time) return false;
    return keeps_clients_away(fault, operation.node, record);
  });
}

// Such as a compare-and-set that met another value, which is as good an answer as a success.
bool is_declined(const Operation& operation) {
  const std::string error = operation.error.value_or("");
  const auto is = [&](ErrorCode code) {
    return error_prefix(error) == error_name(static_cast<std::int64_t>(code));
  };
  return operation.outcome == Outcome::fail &&
         (is(ErrorCode::precondition_failed) || is(ErrorCode::key_does_not_exist) ||
          is(ErrorCode::key_already_exists));
}

// It was answered, but the client cannot tell whether it was declined.
bool is_unclear_cas(const Operation& operation) {
  return operation.f == "cas" && http_status_in(operation.error.value_or("")) / 100 == 2;
}

// Whether no system could have met this limit on the rate, since clients sent too few requests.
bool exceeds_load(const ServiceLimit& limit, std::span<const Operation> operations,
                  const RunRecord& record) {
  if (limit.figure != ServiceLimit::Figure::rate || limit.is_below || record.plan.rate <= 0)
    return false;
  const std::size_t all = measure(ServiceLimit(), operations, *record.main_ended).requests;
  const std::size_t of_kind = measure(limit, operations, *record.main_ended).requests;
  return of_kind > 0 && limit.amount * static_cast<double>(all) >=
                            static_cast<double>(record.plan.rate) * static_cast<double>(of_kind);
}

constexpr std::int64_t max_lost_percent = 20;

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

Verdict check_service_limits(const std::vector<ServiceLimit>& limits,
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
    if (exceeds_load(limit, operations, record)) {
      verdict.validity = worst(verdict.validity, Validity::unknown);
      verdict.reasons.push_back(fmt::format(
          "{} cannot be met, since clients send only {} requests a second in all; raise --rate",
          limit.words, record.plan.rate));
      continue;
    }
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

std::optional<double> parse_availability(const std::string& text) {
  if (text == "total") return 1;
  double share = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), share);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return share >= 0 && share <= 1 ? std::optional(share) : std::nullopt;
}

Verdict check_availability(const JudgedRun& run, double asked) {
  Verdict verdict{std::string(checks::availability), Validity::valid, "", {}, {}, {}};
  std::size_t answered = 0, excused = 0;
  BrokenProperties::Finding worst{"unavailable", "", {}, {}};
  // For a program without a manifest, only successes count, as in Maelstrom.
  const bool counts_declined = run.record.plan.has_own_system();
  for (const Operation& operation : run.history.operations()) {
    if (operation.outcome == Outcome::ok || (counts_declined && is_declined(operation))) {
      ++answered;
    } else if (is_excused(operation, run.record) ||
               (counts_declined && is_unclear_cas(operation))) {
      ++excused;
    } else if (worst.operations.empty()) {
      worst.operations = {operation};
    }
  }
  const std::size_t counted = run.history.operations().size() - excused;
  const double share =
      counted == 0 ? 0 : static_cast<double>(answered) / static_cast<double>(counted);
  const std::string wish =
      asked == 1 ? "all were required to" : fmt::format("{:.4g} % were required to", asked * 100);
  // Rounding must not make a share look like the one that was asked for.
  const std::string figure =
      fmt::format("{} of {} requests succeeded, {}", answered, counted, wish);
  verdict.procedure = figure + ": passed";
  verdict.statistics = {};
  if (counted == 0) {
    verdict.validity = Validity::unknown;
    verdict.reasons = {"no request could reach its node"};
  } else if (share < asked) {
    verdict.validity = Validity::invalid;
    verdict.reasons = {figure + ": missed"};
    const Operation& first = worst.operations.front();
    worst.words = fmt::format("{} at {} did not succeed{}", describe(first), first.node,
                              first.error ? ": " + *first.error : "");
    BrokenProperties evidence;
    evidence.findings = {std::move(worst)};
    evidence.counts = {{"unavailable", counted - answered}};
    verdict.evidence = std::move(evidence);
  }
  return verdict;
}

void doubt_if_rate_was_missed(const RunRecord& record, Verdict& verdict) {
  if (!record.ready || record.main_ended <= record.ready) return;
  const std::int64_t percent = record.harness_delay * 100 / (*record.main_ended - *record.ready);
  if (percent <= max_lost_percent) return;
  verdict.validity = Validity::unknown;
  verdict.evidence = {};
  verdict.reasons.insert(
      verdict.reasons.begin(),
      fmt::format(
          "faultrig itself fell behind the rate of {} requests a second for {} % of the "
          "main phase, so the limit cannot be checked; lower --rate or use a less busy host",
          record.plan.rate, percent));
}

}  // namespace faultrig
