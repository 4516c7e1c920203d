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

// Loads the Lua script that the plan names as its workload. Throws UsageError with the location of
// a mistake in the script.
WorkloadMaker read_scripted_workload(const RunPlan& plan);

// A codec for arbitrary messages. An operation's `f` is the type of its request, and its value is
// the rest of the body. The usual type of a reply, such as "read_ok", is left out of the history.
// `reads` lists the request types that change nothing.
class AnyCodec final : public ClientCodec {
 public:
  explicit AnyCodec(std::vector<std::string> reads) : reads_(std::move(reads)) {}
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation& invocation) const override;

 private:
  std::vector<std::string> reads_;
};

// Builds the body of a request from its type and its other fields.
Value request_body(const std::string& type, const Value& rest);
// Returns a reply as scripts see it, with nil replaced by an empty table.
Value reply_value(const Value& answer);

// Generates the requests of one run by calling the script's `request` and `final`. The calls follow
// the order of the operations, one for each, so a simulation is reproducible from its seed. Copies
// of a generator share this object, so a run must continue with only one of them.
class ScriptedClients {
 public:
  ScriptedClients(ScriptFile file, const RunPlan& plan);
  ~ScriptedClients();
  ScriptedClients(const ScriptedClients&) = delete;
  ScriptedClients& operator=(const ScriptedClients&) = delete;

  // Returns the script error that ended the load, such as "tickets.lua:7: ...", or "" if none did.
  const std::string& failure() const;

  // Returns the endless generator for the main phase.
  static GeneratorPtr load(std::shared_ptr<ScriptedClients> clients);
  // Returns the generator for the final requests. They start `quiet` after healing, and each is
  // retried until it succeeds or `timeout` has passed.
  static GeneratorPtr final_requests(const std::shared_ptr<ScriptedClients>& clients,
                                     Duration quiet, Duration timeout);

 private:
  class Load;
  struct Run;
  std::unique_ptr<Run> run_;
};

}  // namespace faultrig
