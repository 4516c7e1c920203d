#include "workloads/lua/scripted_checker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <set>
#include <stdexcept>
#include <string>
#include <utility>

#include "checkers/history/http_headers.hpp"
#include "checkers/invariants/findings.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "workloads/lua/prelude.hpp"
#include "workloads/lua/scripted_workload.hpp"

namespace faultrig {
namespace {

constexpr std::int64_t max_checker_steps = 500'000'000;  // some seconds

Value seconds_value(Time time) { return std::chrono::duration<double>(time).count(); }

Value operation_value(const Operation& operation, std::size_t number) {
  Value::Map fields = {{"number", number},
                       {"client", operation.process},
                       {"node", operation.node},
                       {"type", operation.f},
                       {"request", request_body(operation.f, operation.input)},
                       {"outcome", to_string(operation.outcome)},
                       {"started", seconds_value(operation.invoke_time)}};
  if (operation.complete_time) {
    fields.emplace_back("ended", seconds_value(*operation.complete_time));
  }
  if (operation.outcome == Outcome::ok) fields.emplace_back("reply", reply_value(operation.output));
  if (operation.error) fields.emplace_back("error", *operation.error);
  return Value(std::move(fields));
}

// "n1", and of a link "n1 -> n2" both.
Value nodes_of(const FaultRecord& fault) {
  std::set<std::string> nodes;
  for (const std::string& target : fault.targets) {
    const Link link = link_from(target).value_or(Link{target, target});
    nodes.insert({link.from, link.to});
  }
  return Value(Value::List(nodes.begin(), nodes.end()));
}

Value fault_value(const FaultRecord& fault) {
  Value::Map fields = {{"family", fault.family},
                       {"kind", fault.kind},
                       {"nodes", nodes_of(fault)},
                       {"targets", Value(Value::List(fault.targets.begin(), fault.targets.end()))},
                       {"took_effect", fault.took_effect},
                       {"started", seconds_value(fault.started)}};
  if (fault.ended) fields.emplace_back("ended", seconds_value(*fault.ended));
  return Value(std::move(fields));
}

double number_of(const Value& value) {
  return value.kind() == Value::Kind::integer ? static_cast<double>(value.as_integer())
                                              : value.as_real();
}

void take_accusations(const Value& said, std::span<const Operation> operations,
                      PropertyFindings& findings) {
  for (const Value& one : said.list_or_empty("accusations")) {
    findings.add(one.string_or("name", ""), std::nullopt, [&] {
      std::vector<Operation> shown;
      for (const Value& number : one.list_or_empty("operations")) {
        const std::int64_t place = number.is_integer() ? number.as_integer() : 0;
        if (place > 0 && place <= std::ssize(operations)) shown.push_back(operations[place - 1]);
      }
      std::ranges::sort(shown, {}, &Operation::invoked_at);
      return Told(one.string_or("words", ""), std::move(shown));
    });
  }
}

ScriptMetrics figures_in(const Value& said) {
  ScriptMetrics figures;
  const Value* const all = said.find("figures");
  if (all == nullptr || !all->is_map()) return figures;
  for (const auto& [name, one] : all->as_map()) {
    ScriptMetric& figure = figures[name];
    figure.part = number_of(*one.find("part"));
    figure.whole = number_of(*one.find("whole"));
    for (const Value& value : one.list_or_empty("samples")) {
      figure.samples.push_back(number_of(value));
    }
  }
  return figures;
}

double as_number(const Value& value) {
  return value.kind() == Value::Kind::integer ? static_cast<double>(value.as_integer())
                                              : value.as_real();
}

ScriptMetricLimit read_limit(const std::string& figure, const std::string& kind,
                             const Value& bound) {
  ScriptMetricLimit limit{figure, kind};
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

bool has_figure(const ScriptMetric& figure) { return !figure.samples.empty() || figure.whole > 0; }

// What is checked against the limit.
double measured(const ScriptMetric& figure, const ScriptMetricLimit& limit) {
  if (figure.samples.empty()) return figure.part / figure.whole;
  return limit.kind == "least" ? *std::ranges::min_element(figure.samples)
                               : percentile_of(figure.samples, limit.percentile);
}

std::string words_of_excess(const ScriptMetricLimit& limit, double found) {
  const bool is_percentile = limit.kind != "most" && limit.kind != "least";
  return is_percentile ? fmt::format("{:g} % of `{}` are within {:.4g}, and the limit is {:g}",
                                     limit.percentile, limit.metric, found, limit.bound)
                       : fmt::format("`{}` is {:.4g}, and its limit is at {} {:g}", limit.metric,
                                     found, limit.kind, limit.bound);
}

}  // namespace

ScriptedJudge::ScriptedJudge(ScriptFile file, std::vector<ScriptMetricLimit> limits)
    : file_(std::move(file)), limits_(std::move(limits)) {
  about_run_ = {{"faults", Value(Value::List())}, {"nodes", Value(Value::List())}};
}

void ScriptedJudge::learn(const RunRecord& record) {
  Value::List nodes, faults;
  for (const NodeRecord& node : record.nodes) nodes.emplace_back(node.name);
  for (const FaultRecord& fault : record.faults) faults.push_back(fault_value(fault));
  about_run_ = {{"nodes", Value(std::move(nodes))}, {"faults", Value(std::move(faults))}};
  about_run_.emplace_back("live", Value(!record.simulation));
  const std::pair<const char*, const std::optional<Time>*> instants[] = {
      {"ready", &record.ready}, {"healed", &record.healed}, {"ended", &record.ended}};
  for (const auto& [name, time] : instants) {
    if (*time) about_run_.emplace_back(name, seconds_value(**time));
  }
}

Verdict ScriptedJudge::check(const History& history, const CheckBudget& budget) const {
  const std::span<const Operation> operations = history.operations();
  metrics_.clear();
  PropertyFindings findings;
  try {
    const ScriptLimits limits{max_checker_steps, static_cast<std::int64_t>(budget.bytes)};
    const auto script = open_script(file_, lua_workload_prelude, limits);
    Value::List all;
    all.reserve(operations.size());
    for (const Operation& operation : operations) {
      all.push_back(operation_value(operation, all.size() + 1));
    }
    Value::Map run = about_run_;
    run.emplace_back("operations", Value(std::move(all)));
    const std::array<Value, 1> arguments = {Value(std::move(run))};
    const Value said = script->call("faultrig_judge", arguments);
    std::vector<Operation> storage;
    take_accusations(said, without_http_headers(operations, storage), findings);
    for (const Value& doubt : said.list_or_empty("doubts")) {
      findings.leave_open(doubt.is_string() ? doubt.as_string() : doubt.to_string());
    }
    metrics_ = figures_in(said);
  } catch (const ScriptError& error) {
    findings.leave_open(error.what());
  }
  return std::move(findings).verdict(name(), "by " + file_.name, format_script_metrics(metrics_));
}

ScriptedJudge* scripted_judge_of(std::span<const std::unique_ptr<Checker>> checkers) {
  for (const auto& checker : checkers) {
    if (auto* const judge = dynamic_cast<ScriptedJudge*>(checker.get())) return judge;
  }
  return nullptr;
}

std::vector<ScriptMetricLimit> read_limits(const Value& limits) {
  std::vector<ScriptMetricLimit> all;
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

void merge_script_metrics(const ScriptMetrics& more, ScriptMetrics& all) {
  for (const auto& [name, figure] : more) {
    ScriptMetric& sum = all[name];
    sum.part += figure.part;
    sum.whole += figure.whole;
    sum.samples.insert(sum.samples.end(), figure.samples.begin(), figure.samples.end());
  }
}

std::optional<std::string> format_script_metric(const ScriptMetric& figure) {
  if (!has_figure(figure)) return std::nullopt;
  if (figure.samples.empty()) return fmt::format("{:.4g}", figure.part / figure.whole);
  return fmt::format("half within {:.4g}, 99 % within {:.4g}, {} samples",
                     percentile_of(figure.samples, 50), percentile_of(figure.samples, 99),
                     figure.samples.size());
}

std::vector<std::pair<std::string, std::string>> format_script_metrics(
    const ScriptMetrics& figures) {
  std::vector<std::pair<std::string, std::string>> all;
  for (const auto& [name, figure] : figures) {
    all.emplace_back(name, format_script_metric(figure).value_or("nothing to measure"));
  }
  return all;
}

Verdict judge_limits(const ScriptMetrics& figures, const std::vector<ScriptMetricLimit>& limits,
                     bool is_alone) {
  Verdict verdict;
  verdict.checker = limits_verdict;
  verdict.procedure = is_alone ? "over this run alone" : "over all runs";
  verdict.validity = Validity::valid;
  for (const ScriptMetricLimit& limit : limits) {
    const auto figure = figures.find(limit.metric);
    if (figure == figures.end() || !has_figure(figure->second)) {
      verdict.validity = worst(verdict.validity, Validity::unknown);
      verdict.reasons.push_back(fmt::format("`{}` was not measured", limit.metric));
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
