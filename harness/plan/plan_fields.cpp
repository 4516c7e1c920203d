#include "harness/plan/plan_fields.hpp"

#include <fmt/format.h>

#include <charconv>
#include <cmath>

#include "checkers/history/json.hpp"
#include "checkers/history/whole.hpp"
#include "harness/errors.hpp"
#include "harness/plan/spellings.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

// A function for each type of member.
template <typename... Functions>
struct Overloaded : Functions... {
  using Functions::operator()...;
};

int whole_number(const PlanField& field, const std::string& text) {
  const auto value = whole<std::int64_t>(text);
  if (!value) throw UsageError(fmt::format("{} `{}` is not an integer", field.flag, text));
  if (*value < field.low || *value > field.high) {
    throw UsageError(fmt::format("{} is {}, but must be between {} and {}", field.flag, *value,
                                 field.low, field.high));
  }
  return static_cast<int>(*value);
}

std::string duration_text(milliseconds time) {
  return time.count() % 1000 == 0 ? fmt::format("{}s", time.count() / 1000)
                                  : fmt::format("{}ms", time.count());
}

}  // namespace

void read_fields(const Options& options, RunPlan& plan) {
  for (const PlanField& field : plan_fields) {
    if (field.table != options.table()) continue;
    const std::string key(field.key);
    if (options.has(key)) plan.given.push_back(field.member);
    std::visit(
        Overloaded{
            [&](std::string PlanValues::*text) { plan.*text = options.text(key, plan.*text); },
            [&](bool PlanValues::*is_set) { plan.*is_set = options.boolean(key, plan.*is_set); },
            [&](int PlanValues::*number) {
              plan.*number =
                  static_cast<int>(options.integer(key, plan.*number, field.low, field.high));
            },
            [&](milliseconds PlanValues::*time) {
              plan.*time = options.milliseconds(key, plan.*time, milliseconds(field.low),
                                                milliseconds(field.high));
            }},
        field.member);
  }
  plan.backend = stored_backend(plan.backend);
}

void write_fields(const RunPlan& plan, Options& options) {
  for (const PlanField& field : plan_fields) {
    if (field.table != options.table()) continue;
    const std::string key(field.key);
    std::visit(
        Overloaded{[&](milliseconds PlanValues::*time) { options.set(key, (plan.*time).count()); },
                   [&](auto member) { options.set(key, plan.*member); }},
        field.member);
  }
}

void set_field(const PlanField& field, const std::string& text, RunPlan& plan) {
  plan.given.push_back(field.member);
  std::visit(Overloaded{[&](std::string PlanValues::*member) { plan.*member = text; },
                        [&](bool PlanValues::*is_set) { plan.*is_set = true; },
                        [&](int PlanValues::*number) { plan.*number = whole_number(field, text); },
                        [&](milliseconds PlanValues::*time) {
                          plan.*time = parse_duration(text, field.flag);
                        }},
             field.member);
  plan.backend = stored_backend(plan.backend);
}

std::string_view type_of(const PlanField& field) {
  return std::visit(
      Overloaded{[](std::string PlanValues::*) { return "NAME"; },
                 [](bool PlanValues::*) { return ""; }, [](int PlanValues::*) { return "N"; },
                 [](milliseconds PlanValues::*) { return "TIME"; }},
      field.member);
}

std::string text_of(const PlanField& field, const RunPlan& plan) {
  return std::visit(
      Overloaded{[&](std::string PlanValues::*text) { return plan.*text; },
                 [](bool PlanValues::*) { return std::string(); },
                 [&](int PlanValues::*number) { return fmt::format("{}", plan.*number); },
                 [&](milliseconds PlanValues::*time) { return duration_text(plan.*time); }},
      field.member);
}

std::chrono::milliseconds parse_duration(std::string_view text, std::string_view flag) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const std::string_view unit(end, text.data() + text.size() - end);
  const double factor = unit == "ms"  ? 1
                        : unit == "s" ? 1000
                        : unit == "m" ? 60'000
                        : unit == "h" ? 3'600'000
                                      : 0;
  const double time = number * factor;
  if (error != std::errc() || factor == 0 || !(time >= 1) ||
      time > static_cast<double>(day_in_ms)) {
    throw UsageError(
        fmt::format("{} `{}` is not a valid duration between 1 ms and one day", flag, text),
        "include a unit, as in 1500ms, 30s, 2m or 1h");
  }
  return milliseconds(std::llround(time));
}

Value setting_value(std::string_view text) {
  try {
    return parse_json(text);
  } catch (const JsonError&) {
    return Value(text);
  }
}

std::string replace_secrets_in_setting(const std::string& setting, const SecretReplacer& replace) {
  const std::size_t equals = setting.find('=');
  if (equals == std::string::npos) return replace_secrets(setting, replace);
  const std::string key = setting.substr(0, equals);
  const Value value = setting_value(std::string_view(setting).substr(equals + 1));
  const Value replaced = replace_secrets(key, value, replace);
  if (replaced == value) return setting;
  return key + "=" + (replaced.is_string() ? replaced.as_string() : replaced.to_string());
}

}  // namespace faultrig
