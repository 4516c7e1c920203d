// libFuzzer driver of the reader of trace lines and of the rules that judge them: any text, its
// lines dealt to three nodes by their first byte, is taken without harm.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "checkers/rules/rule_checker.hpp"
#include "harness/node/trace_event.hpp"

// One of each form.
static std::vector<faultrig::Rule> rules_of_each_form() {
  std::vector<faultrig::Rule> rules;
  for (const char* text :
       {"a: one x per y, node", "a or b: x grows per y", "b: x never falls per node",
        "a: after b by a majority with the same x", "a: after b by all y with the same x",
        "a: after b by half of the others", "a: then b within 1ms with the same x",
        "a: then b within 1ms of healing", "a: x reaches y of b with a lower z per node",
        "a: x never passes y of b"}) {
    rules.push_back(faultrig::read_rule(text));
  }
  return rules;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultrig;
  constexpr const char* nodes[] = {"n1", "n2", "n3"};
  RuleJudge simulated(rules_of_each_form(), {3, true, {}});
  RuleJudge live(rules_of_each_form(), {3, false, std::chrono::milliseconds(1)});
  std::string_view text(reinterpret_cast<const char*>(data), size);
  Time at{};
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(line.size() == text.size() ? line.size() : line.size() + 1);
    if (line.empty()) continue;
    const auto first = static_cast<unsigned char>(line.front());
    const auto event = read_trace_line(nodes[first % 3], line.substr(1));
    if (!event) continue;
    at += std::chrono::microseconds(first);
    for (RuleJudge* judge : {&simulated, &live}) {
      if (first > 250) judge->renew(event->node);
      judge->take({event->node, event->event, event->fields, at});
    }
  }
  for (RuleJudge* judge : {&simulated, &live}) {
    judge->note_healed(at / 2);
    judge->finish(at);
  }
  return 0;
}
