#include "harness/sim/order.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/history/whole.hpp"
#include "harness/sim/sim_keys.hpp"

namespace faultrig::sim {
namespace {

std::string end_of_message(std::uint32_t end) {
  return end == OrderStep::services ? "services" : fmt::format("n{}", end + 1);
}

std::string without_crash_point(const OrderStep& step) {
  switch (step.kind) {
    case OrderStep::Kind::ask:
      return fmt::format("c{} asks", step.from);
    case OrderStep::Kind::deliver:
      return fmt::format("{} to {}{}", end_of_message(step.from), end_of_message(step.to),
                         step.number == 0 ? "" : fmt::format(" #{}", step.number));
    case OrderStep::Kind::crash:
      return end_of_message(step.to) + " crashes";
    case OrderStep::Kind::timer:
      return "timer";
    case OrderStep::Kind::rest:
      break;
  }
  return "rest";
}

// Cuts `mark` and what follows it off the text, and returns what followed.
std::string_view cut_behind(std::string_view mark, std::string_view& text) {
  const std::size_t at = text.find(mark);
  if (at == std::string_view::npos) return {};
  const std::string_view behind = text.substr(at + mark.size());
  text = text.substr(0, at);
  return behind;
}

std::uint32_t number_or_zero(std::string_view digits) {
  return whole<std::uint16_t>(digits).value_or(0);
}

std::uint32_t end_named(std::string_view name) {
  if (!name.starts_with('n')) return OrderStep::services;
  return std::max(number_or_zero(name.substr(1)), 1U) - 1;
}

}  // namespace

std::string to_text(const OrderStep& step) {
  const std::string text = without_crash_point(step);
  return step.crash_point == 0 ? text : fmt::format("{}, crash {}", text, step.crash_point);
}

// Reads leniently, and takes what is written back the same.
std::optional<OrderStep> parse_order_step(std::string_view text) {
  std::string_view left = text;
  OrderStep step;
  step.crash_point = number_or_zero(cut_behind(", crash ", left));
  const std::string_view first = left.substr(0, left.find(' '));
  if (left.starts_with('c')) {
    step.kind = OrderStep::Kind::ask;
    step.from = number_or_zero(first.substr(1));
  } else if (left.ends_with(" crashes")) {
    step.kind = OrderStep::Kind::crash;
    step.to = end_named(first);
  } else if (left == "timer") {
    step.kind = OrderStep::Kind::timer;
  } else if (left != "rest") {
    step.kind = OrderStep::Kind::deliver;
    step.number = number_or_zero(cut_behind(" #", left));
    step.to = end_named(cut_behind(" to ", left));
    step.from = end_named(first);
  }
  return to_text(step) == text ? std::optional(step) : std::nullopt;
}

std::optional<OrderSettings> read_order(const RunPlan& plan) {
  const auto table = plan.backend_options.find("sim");
  if (table == plan.backend_options.end()) return std::nullopt;
  const Options& sim = table->second;
  if (!sim.has("order_operations")) {
    for (const char* key : {"order", "order_from_ms"}) {
      if (!sim.has(key)) continue;
      throw sim.error(key, "an order must specify its number of operations",
                      "add for example order_operations = 3");
    }
    return std::nullopt;
  }
  OrderSettings order;
  const std::int64_t count = declared::sim_backend().at("order_operations").integer(sim);
  order.from = declared::sim_backend().at("order_from_ms").milliseconds(sim);
  order.operations.resize(static_cast<std::size_t>(plan.clients));
  for (const Options& step : plan.workload_script) {
    ++order.operations[static_cast<std::size_t>(step.integer("worker", 0, 0, plan.clients - 1))];
  }
  for (std::int64_t i = 0; i < count && plan.workload_script.empty(); ++i) {
    ++order.operations[static_cast<std::size_t>(i % plan.clients)];
  }
  for (const std::string& text : sim.texts("order", {})) {
    const std::optional<OrderStep> step = parse_order_step(text);
    if (!step) {
      throw sim.error("order", fmt::format("`{}` is not a valid step of an order", text),
                      "steps look like \"c0 asks\", \"n1 to n2\", \"n2 crashes\" and \"timer\"");
    }
    order.steps.push_back(*step);
  }
  return order;
}

void write_order(std::span<const OrderStep> steps, RunPlan& plan) {
  Value::List texts;
  for (const OrderStep& step : steps) texts.emplace_back(to_text(step));
  plan.backend_options.at("sim").set("order", Value(std::move(texts)));
}

std::optional<OrderStep> ListedOrder::choose(std::span<const OfferedStep> offered) {
  while (next_ < steps_.size()) {
    const OrderStep& step = steps_[next_++];
    if (std::ranges::count(offered, step.without_crash(), &OfferedStep::step) > 0) return step;
  }
  return offered.front().step;
}

}  // namespace faultrig::sim
