// A workload that users write in a file, without C++: `--workload ./tickets.lua`.
//
//   function request(client) return {type = "take"} end
//   function judge(run)
//     local first = {}
//     for _, operation in ipairs(run.operations) do
//       local ticket = operation.outcome == "ok" and operation.reply.ticket
//       if first[ticket] then accuse("given twice", "it was", first[ticket], operation) end
//       if ticket then first[ticket] = operation end
//     end
//   end
//
// Bodies are those of the kits: JSON with a type. docs/workloads-in-a-file.md is the manual.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "checkers/script.hpp"
#include "harness/client.hpp"
#include "harness/generators/generator.hpp"
#include "harness/plan/plan.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// Requires that the plan's workload is the name of a script. Throws UsageError with the place of a
// mistake in it.
WorkloadMaker read_scripted_workload(const RunPlan& plan);

// What clients ask by a file of the user's: its functions `request` and `final` are called once for
// every operation, in the order in which operations come, so a simulation repeats them by its seed.
//
// The operation in the history is called by the type of its request; its value is the rest of it.
// The answer's usual type, "read_ok", is left out.

// Any request and any answer. `reads`: the types of those that change nothing.
class AnyCodec final : public ClientCodec {
 public:
  explicit AnyCodec(std::vector<std::string> reads) : reads_(std::move(reads)) {}
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation& invocation) const override;

 private:
  std::vector<std::string> reads_;
};

// The body of a request from its type and the rest.
Value request_body(const std::string& type, const Value& rest);
// What scripts see of an answer: always a table.
Value reply_value(const Value& answer);

// The clients of one run. Copies of its generators share it: a run goes on with one of them.
class ScriptedClients {
 public:
  ScriptedClients(ScriptFile file, const RunPlan& plan);
  ~ScriptedClients();
  ScriptedClients(const ScriptedClients&) = delete;
  ScriptedClients& operator=(const ScriptedClients&) = delete;

  // What goes wrong in the script ends the load: "tickets.lua:7: ..."; empty when nothing did.
  const std::string& failure() const;

  // Requests without end.
  static GeneratorPtr load(std::shared_ptr<ScriptedClients> clients);
  // What every client asks after healing, each until it is answered, `quiet` after it.
  static GeneratorPtr last_requests(const std::shared_ptr<ScriptedClients>& clients, Duration quiet,
                                    Duration timeout);

 private:
  class Load;
  struct Run;
  std::unique_ptr<Run> run_;
};

}  // namespace faultrig
