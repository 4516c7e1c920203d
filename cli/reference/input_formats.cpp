#include "cli/reference/input_formats.hpp"

#include "campaign/grade/lab_keys.hpp"
#include "campaign/suite/suite_keys.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/keys/manifest_keys.hpp"
#include "harness/plan/keys/plan_keys.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/sim/sim_keys.hpp"
#include "live/backend_keys.hpp"
#include "live/clients/catalog.hpp"
#include "live/clients/client_keys.hpp"
#include "nemesis/fault_keys.hpp"
#include "workloads/workload.hpp"
#include "workloads/workload_keys.hpp"

namespace faultrig {
namespace {

Key options_of_all_workloads() {
  declared::Keys keys;
  for (const WorkloadDescription& workload : workload_catalog()) {
    keys = declared::joined({keys, declared::workload(workload.name).parts});
  }
  keys.push_back(declared::operation_script());
  return declared::table("workload", "", declared::merged(keys));
}

Key workload_names() {
  Key built_in = declared::choice("", "", {""}, "");
  for (const WorkloadDescription& workload : workload_catalog()) {
    built_in.choices.push_back(workload.name);
  }
  Key script = declared::a_text();
  script.pattern = R"(\.[lL][uU][aA]$)";
  return declared::one_of("", "", {built_in, script});
}

Key fault_names() {
  Key key = declared::choice("", "", fault_words(), "");
  key.choices.emplace_back("none");
  const Key& action = declared::kubernetes_backend().at("actions").parts.front();
  key.choices.insert(key.choices.end(), action.choices.begin(), action.choices.end());
  return key;
}

Key backend_choices() {
  Key key = declared::choice("", "", shown_backend_names(), "");
  for (const std::string& stored : backend_names()) {
    if (shown_backend(stored) != stored) key.choices.push_back(stored);
  }
  return key;
}

Key protocol_choices() {
  Key key = declared::choice("", "", {"json"}, "");
  for (const live::ClientProtocol& protocol : live::client_protocols()) {
    key.choices.push_back(protocol.name);
  }
  return key;
}

void add_settable_keys(const std::string& path, const Key& table, std::vector<std::string>& names) {
  for (const Key& key : table.keys()) {
    const std::string name = path + "." + shown_key(path, key.name);
    if (key.type == KeyType::table) {
      add_settable_keys(name, key, names);
    } else if (key.replacement.empty() && key.name != "script" && name != "nemesis.faults") {
      names.push_back(name);
    }
  }
}

}  // namespace

const std::map<std::string, Key>& input_formats() {
  static const std::map<std::string, Key> formats = {
      {"manifest", declared::manifest()}, {"plan", declared::plan()},
      {"suite", declared::suite()},       {"lab", declared::lab()},
      {"hosts", declared::hosts_file()},  {"solutions", declared::solutions()}};
  return formats;
}

const Key& shared_definition(const std::string& name) {
  static const std::map<std::string, Key> definitions = {
      {"run", declared::plan().at("run")},
      {"check", declared::plan().at("check")},
      {"client", declared::client()},
      {"workload", options_of_all_workloads()},
      {"nemesis", declared::nemesis()},
      {"local", declared::local_backend()},
      {"docker", declared::docker_backend()},
      {"ssh", declared::ssh_backend()},
      {"kubernetes", declared::kubernetes_backend()},
      {"vm", declared::vm_backend()},
      {"sim", declared::sim_backend()},
      {"workload_name", workload_names()},
      {"fault_name", fault_names()},
      {"backend_name", backend_choices()},
      {"protocol_name", protocol_choices()}};
  return definitions.at(name);
}

std::vector<std::string> settable_keys() {
  std::vector<std::string> names;
  for (const Key& table : declared::plan().keys()) {
    if (table.definition.empty() || !table.replacement.empty()) continue;
    add_settable_keys(table.name, shared_definition(table.definition), names);
  }
  return names;
}

}  // namespace faultrig
