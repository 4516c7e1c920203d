#include "harness/plan/keys/plan_keys.hpp"

#include <fmt/format.h>

#include <type_traits>

#include "harness/plan/plan.hpp"
#include "harness/plan/spellings.hpp"

namespace faultrig::declared {
namespace {

Keys fields_of(std::string_view table) {
  Keys keys;
  for (const PlanField& field : plan_fields) {
    if (field.table == table) keys.push_back(key_of_field(field));
  }
  return keys;
}

Key run_table() {
  return table(
      "run", "What to test, where and for how long.",
      joined({fields_of("run"),
              {text("name", "", "The name of the run's folder."),
               text("target", "", "The system to test: a bundled name, or the path of a manifest."),
               one_of("seed", "The seed of all random choices; write one from 2^63 on as a string.",
                      {an_integer(0, INT64_MAX), a_text()})
                   .default_is("random")}}));
}

Key check_table() {
  const RunPlan plan;
  return table("check", "What to check, and the checkers' budget.",
               joined({fields_of("check"),
                       {integer("steps", static_cast<std::int64_t>(plan.check_steps), 1, INT64_MAX,
                                "The steps after which a checker gives up with an unknown result."),
                        integer("megabytes", static_cast<std::int64_t>(plan.check_bytes >> 20), 1,
                                1'048'576, "The memory that a checker may use."),
                        integer("threads", plan.check_threads, 1, 1024,
                                "The threads that a checker may use.")}}));
}

Key expect_table() {
  return table(
      "expect", "The result that the plan must give.",
      joined({fields_of("expect"),
              {choice("verdict", "", {"valid", "invalid", ""},
                      "The expected verdict; a run with another one is at best unknown."),
               text("checker", "", "The checker that must report the violation."),
               text("finding", "", "The finding that a run must have, as a search names it.")}}));
}

Keys backend_tables() {
  Keys keys;
  for (const std::string& stored : backend_names()) {
    const std::string shown = shown_backend(stored);
    const Key key = shared_table(shown, fmt::format("Options of the `{}` backend.", shown));
    keys.push_back(key);
    if (shown != stored) keys.push_back(key.old_name(stored));
  }
  return keys;
}

}  // namespace

Key key_of_field(const PlanField& field) {
  const PlanValues defaults;
  const std::string flag = field.flag.empty() ? "" : fmt::format(" Its flag is `{}`.", field.flag);
  const std::string summary = fmt::format("{}.{}", field.help, flag);
  Key key = std::visit(
      [&]<typename T>(T PlanValues::*member) {
        if constexpr (std::is_same_v<T, std::string>) {
          return text(field.key, defaults.*member, summary);
        } else if constexpr (std::is_same_v<T, bool>) {
          return boolean(field.key, defaults.*member, summary);
        } else if constexpr (std::is_same_v<T, int>) {
          return integer(field.key, defaults.*member, field.low, field.high, summary);
        } else {
          return integer(field.key, (defaults.*member).count(), field.low, field.high, summary);
        }
      },
      field.member);
  if (field.key == "workload" || field.key == "backend") key.definition = key.name + "_name";
  return key;
}

const Key& plan() {
  static const Key key =
      table("", "A plan describes one test: its target, workload, faults and checks.",
            joined({{run_table(),
                     map("target",
                         "The options of the system, and its planted `bugs`, as in "
                         "`[\"NAME\", \"NAME@n2\"]`.",
                         any("", "")),
                     shared_table("client", "Overrides of the manifest's `[client]`."),
                     shared_table("workload", "Options of the workload."),
                     shared_table("nemesis", "Which faults to inject, and when."), check_table(),
                     expect_table()},
                    backend_tables()}));
  return key;
}

Key plan_table(std::string_view name) {
  const Key& key = plan().at(name);
  return key.type == KeyType::table ? shared_table(name, key.summary) : key;
}

}  // namespace faultrig::declared
