#include "harness/plan/manifest_operations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "harness/plan/manifest_words.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {
namespace {

void expect_option(const Options& table, const std::string& name, const TargetManifest& manifest) {
  if (manifest.options.has(name)) return;
  throw table.error(name,
                    fmt::format("`{}.{}` is not an option of the target", table.table(), name),
                    "declare it under [options], with its default");
}

VariedOption read_varied(const TomlTable& vary, const std::string& name,
                         const TargetManifest& manifest) {
  const Options& table = vary.options;
  expect_option(table, name, manifest);
  if (name == manifest.progress.unit || name == manifest.convergence.unit) {
    throw table.error(name, fmt::format("`vary.{}` is the unit of a time limit", name),
                      "the unit of [progress] or [convergence] must be the same in every run");
  }
  const Value& given = table.entries().at(name).value;
  if (given.is_list() && !given.as_list().empty()) return {name, given.as_list()};
  if (!given.is_map() || given.find("min") == nullptr || given.find("max") == nullptr) {
    throw table.error(name, fmt::format("`vary.{}` is neither a range nor a list of choices", name),
                      R"(write { min = 8, max = 8192 } or ["a", "b"])");
  }
  const Options& range = vary.table(name).plain();
  range.expect_only({"min", "max"});
  constexpr std::int64_t limit = std::numeric_limits<std::int64_t>::max() / 2;
  const std::int64_t min = range.integer("min", 0, 0, limit);
  return {name, {}, min, range.integer("max", 0, min, limit)};
}

void read_upgrade(const Options& table, TargetManifest& manifest) {
  std::map<std::string, std::string> known = {{"manifest", ""}, {"packages", ""}};
  for (const auto& option : manifest.options.entries()) known[option.first] = "";
  for (const auto& [name, entry] : table.entries()) {
    expect_option(table, name, manifest);
    const std::string text =
        entry.value.is_string() ? entry.value.as_string() : entry.value.to_string();
    table.place(name).blame([&] { substitute(text, known); });
    manifest.upgrade[name] = text;
  }
}

MemberOrder read_action_order(const Options& table, const TargetManifest& manifest) {
  std::map<std::string, std::string> known = known_placeholders(manifest);
  for (const char* name : {"other", "other_id", "other_address"}) known[name] = "";
  MemberOrder order{table.texts("command", {}), Value()};
  if (order.command.empty() != table.has("request")) {
    throw table.error("", "an operator action needs either `command` or `request`");
  }
  for (const std::string& word : order.command) check_placeholders(table, "command", word, known);
  if (!table.has("request")) return order;
  order.request = table.entries().at("request").value;
  if (!order.request.is_map() || order.request.string_or("type", "").empty()) {
    throw table.error("request", "`operator.request` has no `type`",
                      R"(for example { type = "step_down" })");
  }
  for (const auto& [field, value] : order.request.as_map()) {
    if (value.is_string()) check_placeholders(table, "request", value.as_string(), known);
  }
  return order;
}

ManifestAction read_action(const Options& table, const TargetManifest& manifest) {
  table.expect_only({"name", "on", "command", "request"});
  const std::string name = required_text(table, "name", "what plans and reports call the action");
  if (!is_run_name(name)) {
    throw table.error("name", fmt::format("`{}` is not a valid action name", name),
                      "use letters, digits, - and _");
  }
  if (std::ranges::count(manifest.actions, name, &ManifestAction::name) > 0) {
    throw table.error("name", fmt::format("operator action `{}` is declared twice", name));
  }
  const std::string on = table.text("on", "any");
  if (on != "any" && on != "leader") {
    throw table.error("on", fmt::format("`operator.on` is \"{}\"", on), "write leader or any");
  }
  if (on == "leader" && manifest.leader_event.empty()) {
    throw table.error("on", "the manifest does not say how to identify the leader",
                      "add roles.leader_log, or write on = \"any\"");
  }
  return {name, on == "leader", read_action_order(table, manifest)};
}

}  // namespace

void read_operations(const TomlTable& root, TargetManifest& manifest) {
  const TomlTable& vary = root.table("vary");
  for (const auto& option : vary.plain().entries()) {
    manifest.varied.push_back(read_varied(vary, option.first, manifest));
  }
  read_upgrade(root.table("upgrade").plain(), manifest);
  for (const TomlTable& action : root.list("operator")) {
    manifest.actions.push_back(read_action(action.plain(), manifest));
  }
}

}  // namespace faultrig
