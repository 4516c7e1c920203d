#include "nemesis/script.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/plan/keys/declared_options.hpp"
#include "nemesis/fault.hpp"
#include "nemesis/fault_keys.hpp"
#include "nemesis/orders.hpp"
#include "nemesis/schedule.hpp"
#include "nemesis/waits.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

// `fault = "kill"` with targets is as good as naming a kind.
std::string scripted_kind(const Options& step) {
  const std::string word = step.text("fault", "");
  if (word.empty()) throw step.error("fault", "a script step needs a fault");
  if (find_fault(word) != nullptr) return word;
  const std::vector<std::string> families = fault_families();
  const bool is_family = std::find(families.begin(), families.end(), word) != families.end();
  if (is_family && find_fault(word + "-one") != nullptr && step.has("targets"))
    return word + "-one";
  if (is_family) {
    throw step.error("fault", fmt::format("`{}` is a family of faults", word),
                     fmt::format("name one of: {}", fmt::join(drawable_kinds(word), ", ")));
  }
  throw step.error("fault", fmt::format("unknown fault `{}`", word),
                   did_you_mean(word, fault_words()));
}

DeclaredOptions checked_step(const std::string& kind, const Options& given) {
  DeclaredOptions step(given, declared::fault_step(kind));
  if (!find_fault(kind)->takes_targets && step.has("targets")) {
    throw step.error("targets", fmt::format("`{}` takes no targets", kind));
  }
  return step;
}

}  // namespace

std::vector<ScriptedFault> read_script(const RunPlan& plan, const FaultScene& scene) {
  read_waits(plan, scene);  // refuses mistakes before anything runs
  std::vector<ScriptedFault> script;
  for (const Options& given : plan.fault_script) {
    if (is_wait(given)) continue;
    const std::string kind = scripted_kind(given);
    const DeclaredOptions step = checked_step(kind, given);
    refuse_impossible(kind, kind, scene, step.place("fault"));
    ScriptedFault fault{read_order(kind, step, scene), {}, {}, step.place("fault")};
    refuse_too_few(kind, fault.order.targets, scene, fault.place);
    fault.at = step.milliseconds("at_ms");
    fault.length = step.milliseconds("for_ms");
    fault.trigger = read_trigger(step, {}, scene);
    script.push_back(std::move(fault));
  }
  return script;
}

GeneratorPtr scripted_faults(const std::vector<ScriptedFault>& script, std::size_t nodes,
                             const Random& random, std::shared_ptr<TriggerLog> triggers) {
  std::vector<TimedOrders> occurrences;
  std::vector<TriggeredOrders> triggered;
  std::uint64_t number = 0;
  for (const ScriptedFault& fault : script) {
    FaultOrder order = fault.order;
    Random chance = random.fork(++number);
    draw_missing(order, chance);
    order.slot = fmt::format("step-{}", number);
    TimedOrders orders = occurrence(order, find_fault(order.kind)->family_name(), fault.at,
                                    fault.length, static_cast<int>(nodes));
    if (fault.trigger.name.empty()) {
      occurrences.push_back(std::move(orders));
    } else {
      triggered.push_back({std::move(orders), fault.trigger});
    }
  }
  return scripted_schedule(occurrences, triggered, std::move(triggers));
}

Options script_step(const FaultRecord& record, Time end) {
  Options step("", "nemesis.script");
  for (const auto& [name, value] : record.order.as_map()) step.set(name, value);
  // Rounded up: what healing ended must not end before.
  const Duration length = record.ended.value_or(std::max(end, record.started)) - record.started;
  step.set("for_ms", std::chrono::ceil<milliseconds>(length).count());
  return step;
}

}  // namespace faultrig
