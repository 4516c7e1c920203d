#include "workloads/lua/scripted_judge.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <utility>

#include "checkers/invariants/findings.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "workloads/lua/scripted_clients.hpp"
#include "workloads/lua/workload_words.hpp"

namespace faultrig {
namespace {

constexpr std::int64_t most_judge_steps = 500'000'000;  // some seconds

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

Figures figures_in(const Value& said) {
  Figures figures;
  const Value* const all = said.find("figures");
  if (all == nullptr || !all->is_map()) return figures;
  for (const auto& [name, one] : all->as_map()) {
    Figure& figure = figures[name];
    figure.part = number_of(*one.find("part"));
    figure.whole = number_of(*one.find("whole"));
    for (const Value& value : one.list_or_empty("samples")) {
      figure.samples.push_back(number_of(value));
    }
  }
  return figures;
}

}  // namespace

ScriptedJudge::ScriptedJudge(ScriptFile file, std::vector<FigureLimit> limits)
    : file_(std::move(file)), limits_(std::move(limits)) {
  about_run_ = {{"faults", Value(Value::List())}, {"nodes", Value(Value::List())}};
}

void ScriptedJudge::learn(const RunRecord& record) {
  Value::List nodes, faults;
  for (const NodeRecord& node : record.nodes) nodes.emplace_back(node.name);
  for (const FaultRecord& fault : record.faults) faults.push_back(fault_value(fault));
  about_run_ = {{"nodes", Value(std::move(nodes))}, {"faults", Value(std::move(faults))}};
  const std::pair<const char*, const std::optional<Time>*> instants[] = {
      {"ready", &record.ready}, {"healed", &record.healed}, {"ended", &record.ended}};
  for (const auto& [name, time] : instants) {
    if (*time) about_run_.emplace_back(name, seconds_value(**time));
  }
}

Verdict ScriptedJudge::check(const History& history, const CheckBudget& budget) const {
  const std::span<const Operation> operations = history.operations();
  figures_.clear();
  PropertyFindings findings;
  try {
    const ScriptLimits limits{most_judge_steps, static_cast<std::int64_t>(budget.bytes)};
    const auto script = open_script(file_, workload_words, limits);
    Value::List all;
    all.reserve(operations.size());
    for (const Operation& operation : operations) {
      all.push_back(operation_value(operation, all.size() + 1));
    }
    Value::Map run = about_run_;
    run.emplace_back("operations", Value(std::move(all)));
    const std::array<Value, 1> arguments = {Value(std::move(run))};
    const Value said = script->call("faultrig_judge", arguments);
    take_accusations(said, operations, findings);
    for (const Value& doubt : said.list_or_empty("doubts")) {
      findings.leave_open(doubt.is_string() ? doubt.as_string() : doubt.to_string());
    }
    figures_ = figures_in(said);
  } catch (const ScriptError& error) {
    findings.leave_open(error.what());
  }
  return std::move(findings).verdict(name(), "by " + file_.name, words_of_figures(figures_));
}

ScriptedJudge* scripted_judge_of(std::span<const std::unique_ptr<Checker>> checkers) {
  for (const auto& checker : checkers) {
    if (auto* const judge = dynamic_cast<ScriptedJudge*>(checker.get())) return judge;
  }
  return nullptr;
}

}  // namespace faultrig
