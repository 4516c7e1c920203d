#include "runner/unused_dependencies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "experiment/suspicion.hpp"
#include "harness/plan/log_expression.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

bool have_exchanged(const Service& caller, const Service& server, const NodeLinks& links) {
  return std::ranges::any_of(replica_names(caller), [&](const NodeName& one) {
    return std::ranges::any_of(replica_names(server), [&](const NodeName& other) {
      return links.has_exchanged(one, other);
    });
  });
}

// A job may only wait for them. A worker that reaches nobody is left to wrong_addresses.hpp.
bool should_use_dependencies(const Service& service, const TargetManifest& manifest,
                             const NodeLinks& links) {
  const auto is_isolated = [&](const NodeName& node) { return links.is_isolated(node); };
  if (!service.recipe.empty() || (!service.gets_clients && !service.node.failures.restarts))
    return false;
  return !is_background_worker(manifest, service) ||
         !std::ranges::all_of(replica_names(service), is_isolated);
}

// Returns the setting or the log line that has the server's port on a loopback address, as a
// sentence; empty if there is none. Each node has its own such address, where no database listens.
std::string find_loopback_address(const Service& caller, const Service& server,
                                  const RunRecord& record) {
  constexpr std::size_t max_log_lines = 2'000;
  const LogExpression address(fmt::format(
      R"((localhost|127\.0\.0\.1|::1)\W+(port\W+)?{0}\b|\.s\.PGSQL\.{0}\b)", server.node.port));
  for (const NodeRecord& node : record.nodes) {
    if (node.service != caller.name) continue;
    const auto log = std::filesystem::path(record.folder) / node.log_file;
    for (const std::string& line : last_lines(log, max_log_lines)) {
      if (address.matches_line(line) &&
          strings::contains_any(strings::lower_case(line), {"refused", "no such file", "enoent"}))
        return fmt::format("It logged: {}", printable(line, 200));
    }
  }
  for (const auto& [name, value] : caller.node.environment) {
    if (address.matches_line(value))
      return fmt::format("`{}` names localhost, but each node has its own.", printable(name));
  }
  return "";
}

void blame_address(const std::string& why, JudgedRun& run) {
  const auto operations = run.history.operations();
  if (std::ranges::count(operations, Outcome::ok, &Operation::outcome) == 0 &&
      !run.record.environment_error) {
    run.record.environment_error = RunError{why};
  }
  if (run.judgement.validity == Validity::invalid)
    return downgrade_anomalies(why, run.judgement, UnknownCause::undecided);
  const auto activity =
      std::ranges::find(run.judgement.verdicts, checks::activity, &Verdict::checker);
  if (run.judgement.validity != Validity::valid || activity == run.judgement.verdicts.end())
    return run.record.warnings.push_back(why);
  add_doubt(*activity, {UnknownCause::undecided, suspect_setup}, why);
  run.judgement.validity = Validity::unknown;
}

}  // namespace

void doubt_unused_dependencies(JudgedRun& run, const TargetManifest& manifest) {
  const RunRecord& record = run.record;
  if (!record.links || !record.main_ended || record.interrupted) return;
  for (const Service& caller : manifest.services) {
    if (!should_use_dependencies(caller, manifest, *record.links)) continue;
    for (const Service& server : manifest.services) {
      if (server.recipe.empty() || std::ranges::count(caller.depends_on, server.name) == 0 ||
          have_exchanged(caller, server, *record.links)) {
        continue;
      }
      const std::string unused =
          fmt::format("the service {} never exchanged data with {}, although it depends on it",
                      caller.name, server.name);
      const std::string address = find_loopback_address(caller, server, record);
      if (!address.empty()) {
        return blame_address(fmt::format("{}; give it {{{}.url}} in its `environment`. {}", unused,
                                         server.name, address),
                             run);
      }
      if (!record.environment_error) {
        run.record.warnings.push_back(unused +
                                      "; if these requests should use it, check its `environment`");
      }
    }
  }
}

}  // namespace faultrig
