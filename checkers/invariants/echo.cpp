#include "checkers/invariants/echo.hpp"

#include <fmt/format.h>

#include "checkers/invariants/findings.hpp"

namespace faultrig {
namespace {

// Maelstrom records the whole body of the reply.
bool is_echoed(const Operation& operation) {
  const bool is_body =
      operation.origin != nullptr || operation.output.string_or("type", "") == "echo_ok";
  const Value* echo = is_body ? operation.output.find("echo") : nullptr;
  return operation.output == operation.input || (echo != nullptr && *echo == operation.input);
}

class EchoChecker final : public Checker {
 public:
  std::string name() const override { return "echo"; }

  Verdict check(const History& history, const CheckBudget&) const override {
    PropertyFindings findings;
    std::uint64_t echoes = 0;
    for (const ObjectOperations& object : objects_of(history)) {
      for (const Operation* operation : object.operations) {
        if (operation->f != "echo" || operation->outcome != Outcome::ok) continue;
        ++echoes;
        if (is_echoed(*operation)) continue;
        findings.add("changed", object.key, [&] {
          return Told(
              fmt::format("{} was asked to echo {} but returned {}", who_answered(*operation),
                          operation->input.to_string(), operation->output.to_string()),
              std::vector<Operation>{*operation});
        });
      }
    }
    if (echoes == 0) findings.leave_open("no echo came back");
    return std::move(findings).verdict(name(), "answer by answer",
                                       {{"echoes", std::to_string(echoes)}});
  }
};

}  // namespace

std::unique_ptr<Checker> make_echo_checker() { return std::make_unique<EchoChecker>(); }

}  // namespace faultrig
