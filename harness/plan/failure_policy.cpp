#include "harness/plan/failure_policy.hpp"

#include <fmt/format.h>

#include <stdexcept>

#include "harness/plan/keys/declared_options.hpp"
#include "harness/plan/keys/manifest_keys.hpp"
#include "harness/plan/log_expression.hpp"
#include "harness/plan/manifest_words.hpp"
#include "harness/plan/toml_reader.hpp"

namespace faultrig {
namespace {

std::vector<int> read_exit_statuses(const Options& crashes) {
  const auto entry = crashes.entries().find("allow_status");
  if (entry == crashes.entries().end()) return {};
  const Value& given = entry->second.value;
  std::vector<int> statuses;
  for (const Value& status : given.is_list() ? given.as_list() : Value::List{given}) {
    if (!status.is_integer() || status.as_integer() < 0 || status.as_integer() > 255) {
      throw crashes.error("allow_status",
                          "`crashes.allow_status` must be a list of exit statuses from 0 to 255",
                          "a signal counts as 128 plus its number, so SIGABRT is 134");
    }
    statuses.push_back(static_cast<int>(status.as_integer()));
  }
  return statuses;
}

std::vector<std::string> read_exit_patterns(const Options& crashes) {
  std::vector<std::string> patterns = crashes.texts("allow_patterns", {});
  for (const std::string& pattern : patterns) {
    try {
      if (LogExpression(pattern).matches_line(""))
        throw std::invalid_argument("it matches every line");
    } catch (const std::invalid_argument& error) {
      throw crashes.error("allow_patterns",
                          fmt::format("`{}` in `crashes.allow_patterns` is not a valid pattern: {}",
                                      pattern, error.what()));
    }
  }
  return patterns;
}

CatchUpSource read_catch_up(const DeclaredOptions& table, const TargetManifest& manifest) {
  CatchUpSource source{read_regex_option(table, "log"), read_command(table, "command", manifest),
                       table.text("event", ""), table.text("field")};
  const int sources = (source.log.empty() ? 0 : 1) + (source.command.empty() ? 0 : 1) +
                      (source.event.empty() ? 0 : 1);
  if (sources != 1 && !table.entries().empty()) {
    throw table.error("", "`catch_up` needs exactly one of `log`, `command` and `event`",
                      "for example log = 'applied index (\\d+)'");
  }
  if (!source.log.empty() && !LogExpression(source.log).has_group()) {
    throw table.error("log", "`catch_up.log` has no group that captures the node's position",
                      "for example log = 'applied index (\\d+)'");
  }
  return source;
}

}  // namespace

FailurePolicy failure_policy_from(const Options& crash_table, const Options& recovery_table) {
  FailurePolicy policy;
  const DeclaredOptions crashes(crash_table, declared::manifest().at("crashes"));
  policy.allowed_statuses = read_exit_statuses(crashes);
  policy.allowed_patterns = read_exit_patterns(crashes);
  policy.restarts = crashes.boolean("restart");
  policy.prints_backtrace = crashes.boolean("backtrace");
  const DeclaredOptions recovery(recovery_table, declared::manifest().at("recovery"));
  policy.checks_recovery = recovery.boolean("check");
  policy.recovery_timeout = read_length(recovery, "within", {});
  policy.needs_operator = recovery.boolean("needs_operator");
  return policy;
}

void read_failure_policy(const TomlTable& root, TargetManifest& manifest) {
  manifest.failures =
      failure_policy_from(root.table("crashes").plain(), root.table("recovery").plain());
  manifest.catch_up = read_catch_up(plain_table(root, declared::manifest(), "catch_up"), manifest);
}

}  // namespace faultrig
