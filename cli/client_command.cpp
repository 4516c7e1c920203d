// `faultrig client test`: tries a client program against a server that misbehaves, and says of each
// thing that a run needs of it whether it is so.
#include <fmt/format.h>

#include "cli/commands.hpp"
#include "harness/errors.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan_fields.hpp"
#include "live/clients/catalog.hpp"
#include "live/clients/command.hpp"
#include "live/clients/trial/trial.hpp"

namespace faultrig {
namespace {

using MakeClients = std::function<live::ClientMaker(live::NodeAddress)>;

// What a manifest says of its clients, made for a node that listens elsewhere.
MakeClients clients_of_manifest(const std::string& file, std::string& workload) {
  const TargetManifest manifest = read_manifest_file(file);
  if (workload.empty()) workload = manifest.workloads.front();
  if (!manifest.client.has("command") && manifest.client.text("protocol", "json") == "json") {
    throw manifest.client.error("command", "the manifest has no client program",
                                "nodes that speak JSON lines do not need one");
  }
  return [manifest, workload](const live::NodeAddress& node) {
    RunPlan plan;
    plan.workload = workload;
    plan.client_options.set("port", node.port);
    plan.client_options.set("ports", Value(Value::Map()));
    plan.client_options.set("hosts", Value(Value::Map()));
    return live::read_clients(manifest, plan)({});
  };
}

MakeClients clients_of_command(const std::vector<std::string>& command) {
  return [command](const live::NodeAddress& node) {
    live::ClientSettings settings;
    settings.port = node.port;
    return live::command_client(settings, {command, {}, {{"manifest", "."}}});
  };
}

void print_step(const live::ClientTestStep& step) {
  using Result = live::ClientTestStep::Result;
  const char* word = step.result == Result::passed   ? "ok"
                     : step.result == Result::failed ? "FAILED"
                                                     : "skipped";
  fmt::print("{:<8} {}\n", word, step.name);
  if (!step.found.empty()) fmt::print("         {}\n", step.found);
  if (!step.advice.empty()) fmt::print("         fix: {}\n", step.advice);
  std::fflush(stdout);
}

}  // namespace

ExitCode client_test_command(const ClientTestFlags& flags) {
  if (flags.command.empty()) {
    throw UsageError(
        "no client program was given",
        "run `faultrig client test python3 client.py {node} {address}:{port}`, or give "
        "a target.toml");
  }
  live::ClientTestConfig trial;
  trial.workload = flags.workload;
  trial.server = flags.server;
  trial.withhold_for = parse_duration(flags.patience, "--timeout");
  const bool is_manifest = flags.command.size() == 1 && names_manifest(flags.command.front());
  trial.maker = is_manifest ? clients_of_manifest(flags.command.front(), trial.workload)
                            : clients_of_command(flags.command);
  trial.on_step = print_step;
  const bool is_well = live::run_client_test(trial);
  fmt::print("{}\n", is_well ? "this client can be used in runs"
                             : "this client would cause wrong verdicts or useless runs");
  return is_well ? ExitCode::valid : ExitCode::anomaly;
}

}  // namespace faultrig
