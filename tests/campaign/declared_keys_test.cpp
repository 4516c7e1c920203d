// The readers of input files agree with the declarations of their keys, and know every key that the
// written pages of the manual mention.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <regex>

#include "campaign/grade/lab.hpp"
#include "campaign/grade/lab_keys.hpp"
#include "campaign/suite/suite.hpp"
#include "campaign/suite/suite_keys.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/keys/manifest_keys.hpp"
#include "harness/plan/keys/plan_keys.hpp"
#include "harness/sim/sim_keys.hpp"
#include "harness/store.hpp"
#include "live/backend_keys.hpp"
#include "live/clients/catalog.hpp"
#include "live/ssh/hosts.hpp"
#include "nemesis/fault_keys.hpp"
#include "runner/backend.hpp"
#include "runner/experiment.hpp"
#include "workloads/workload_keys.hpp"

namespace faultrig {
namespace {

using KeyNames = std::vector<std::string>;
// Reads a file that has this additional line.
using KeyReader = std::function<void(const std::string& line)>;
using KeyReaders = std::vector<KeyReader>;

const std::string small_manifest = "name = 'x'\nworkloads = ['set']\nnode.command = ['x']\n";
const std::string small_lab =
    "lab.name = 'x'\nrun.workload = 'set'\n[[program]]\nfile = 'a'\ncommand = ['a']\n"
    "[[item]]\nid = 'a'\nguarantee = 'safe'\n";

KeyReaders in_manifest_file(const std::string& before = "") {
  return {[=](const std::string& line) { read_manifest(small_manifest + before + line, "t"); }};
}

KeyReaders in_suite_file(const std::string& before) {
  return {[=](const std::string& line) { read_suite(before + line, "s.toml"); }};
}

KeyReaders in_lab_file(const std::string& before, const std::string& after = "") {
  return {[=](const std::string& line) { read_lab(before + line + "\n" + after, "lab", ""); }};
}

KeyReaders in_plan_file(const std::string& before) {
  return {[=](const std::string& line) {
    check_backend_options(read_plan("run.target = 'x'\n" + before + line, "p"));
  }};
}

KeyReaders in_workload_table(const KeyNames& workloads) {
  KeyReaders readers;
  for (const std::string& workload : workloads) {
    readers.emplace_back([=](const std::string& line) {
      read_workload(read_plan(
          fmt::format("run = {{target = 'x', workload = '{}'}}\n[workload]\n{}", workload, line),
          "p"));
    });
  }
  return readers;
}

KeyReaders in_resolved_plan(const std::string& start) {
  return {[=](const std::string& line) {
    resolve_plan(
        read_plan(fmt::format("run = {{target = 'raft_kv', backend = 'sim'}}\n{}{}", start, line),
                  "p"),
        PlanSource::file, 1);
  }};
}

KeyReaders in_client_table() {
  KeyReaders readers;
  KeyNames starts = {"command = ['x']\n"};
  for (const live::ClientProtocol& protocol : live::client_protocols()) {
    if (protocol.make != nullptr) starts.push_back("protocol = '" + protocol.name + "'\n");
  }
  for (const std::string& start : starts) {
    readers.emplace_back([=](const std::string& line) {
      live::read_clients(
          read_manifest(fmt::format("{}[client]\n{}{}", small_manifest, start, line), "t"), {});
    });
  }
  return readers;
}

bool is_known_key(const std::string& key, const KeyReaders& readers) {
  return std::ranges::any_of(readers, [&](const KeyReader& read) {
    try {
      read(key.starts_with('[') ? key : key + " = 1");
    } catch (const UsageError& error) {
      return !std::regex_search(error.message, std::regex("^unknown (key|table)|cannot use `"));
    }
    return true;
  });
}

void expect_known_keys(const KeyNames& keys, const KeyReaders& readers) {
  ASSERT_FALSE(keys.empty());
  EXPECT_FALSE(is_known_key("invented", readers)) << "beside " << keys.front();
  for (const std::string& key : keys) EXPECT_TRUE(is_known_key(key, readers)) << key;
}

// Empty if the line is accepted.
std::string refusal_of(const std::string& line, const KeyReader& read) {
  try {
    read(line);
  } catch (const UsageError& error) {
    return error.message;
  }
  return "";
}

// `unread` are keys that the reader has been given already, or leaves for later.
void expect_read_as_declared(const Key& table, const KeyReaders& readers,
                             const KeyNames& unread = {}) {
  SCOPED_TRACE(table.name);
  const KeyReader& read = readers.front();
  EXPECT_TRUE(refusal_of("invented = 1", read).starts_with("unknown key"));
  for (const Key& key : table.keys()) {
    EXPECT_TRUE(key.summary.ends_with('.')) << key.name;
    if (std::ranges::count(unread, key.name) > 0 || key.type == KeyType::any) continue;
    const auto refuses = [&](const Value& value) {
      const std::string why = refusal_of(key.name + " = " + value.to_string(), read);
      return !why.empty() && why != refusal_of("", read);
    };
    EXPECT_TRUE(refuses(1.5)) << key.name;
    if (!key.choices.empty()) {
      EXPECT_TRUE(refuses("invented")) << key.name;
    }
    if (key.type == KeyType::integer) {
      EXPECT_TRUE(refuses(key.min - 1)) << key.name;
      EXPECT_TRUE(key.max == INT64_MAX || refuses(key.max + 1)) << key.name;
    }
    if (!key.default_value.is_nil()) {
      EXPECT_FALSE(refuses(key.default_value)) << key.name;
    }
  }
}

TEST(DeclaredKeys, of_manifests) {
  const Key& root = declared::manifest();
  for (const char* table : {"bootstrap", "catch_up", "convergence", "crashes", "docker", "logs",
                            "membership", "programs", "progress", "ready", "recovery", "setup"}) {
    const bool needs_more = table == std::string("bootstrap") || table == std::string("catch_up");
    expect_read_as_declared(
        root.at(table),
        in_manifest_file(fmt::format("[{}]\n{}", table, needs_more ? "command = ['x']\n" : "")),
        {needs_more ? "command" : ""});
  }
  expect_read_as_declared(
      root.at("node"), {[](const std::string& line) {
        read_manifest("name = 'x'\nworkloads = ['set']\n[node]\ncommand = ['x']\n" + line, "t");
      }},
      {"command"});
  expect_read_as_declared(root.at("roles"), in_manifest_file("[roles]\nleader = 'led'\n"),
                          {"leader"});
  expect_read_as_declared(root.at("bugs"),
                          in_manifest_file("[[bugs]]\nname = 'a'\nsummary = 'b'\nbreaks = 'c'\n"),
                          {"name", "summary", "breaks"});
  expect_read_as_declared(
      declared::command_service(), {[](const std::string& line) {
        read_manifest(
            "name = 'x'\nworkloads = ['set']\n[services.a]\ncommand = ['x']\nport = 1\n" + line,
            "t");
      }},
      {"command", "port"});
}

TEST(DeclaredKeys, of_plans) {
  for (const char* table : {"check", "expect"}) {
    expect_read_as_declared(declared::plan().at(table), in_plan_file(fmt::format("[{}]\n", table)));
  }
  expect_read_as_declared(declared::sim_backend(), in_resolved_plan("[sim]\n"),
                          {"order", "order_from_ms"});
  expect_read_as_declared(declared::local_backend(), in_plan_file("[local]\n"));
  expect_read_as_declared(declared::docker_backend(), in_plan_file("[docker]\n"));
  expect_read_as_declared(declared::kubernetes_backend(), in_plan_file("[kubernetes]\n"));
  expect_read_as_declared(declared::vm_backend(), in_plan_file("[vm]\n"), {"branch_ms"});
  expect_read_as_declared(declared::hosts_file().at("hosts"), {[](const std::string& line) {
                            live::read_ssh_hosts("[[hosts]]\naddress = 'a'\n" + line, "hosts.toml",
                                                 {});
                          }},
                          {"address"});
}

TEST(DeclaredKeys, of_workloads) {
  for (const WorkloadDescription& workload : workload_catalog()) {
    expect_read_as_declared(declared::workload(workload.name), in_workload_table({workload.name}),
                            {"final_reads"});
  }
}

TEST(DeclaredKeys, of_faults) {
  expect_read_as_declared(declared::nemesis_options(),
                          in_resolved_plan("[nemesis]\nfaults = ['kill']\n"),
                          {"keep_service", "require_all"});
  for (const char* family : {"clock", "kill", "packet", "partition"}) {
    expect_read_as_declared(
        declared::fault_families().at(family),
        in_resolved_plan(
            fmt::format("nemesis.faults = ['{0}', 'packet-corrupt']\n[nemesis.{0}]\n", family)));
  }
  for (const FaultDescription& fault : fault_catalog()) {
    for (const Key& key : declared::fault_step(fault.name).keys()) {
      EXPECT_TRUE(key.summary.ends_with('.')) << key.name;
    }
  }
  expect_read_as_declared(declared::fault_step("packet-loss"),
                          in_resolved_plan("[[nemesis.script]]\nfault = 'packet-loss'\n"),
                          {"fault"});
  expect_read_as_declared(declared::wait_step(),
                          in_resolved_plan("[[nemesis.script]]\nwait = 'leader'\nat_ms = 5\n"),
                          {"wait", "at_ms"});
}

TEST(DeclaredKeys, of_suites) {
  const Key& root = declared::suite();
  expect_read_as_declared(root.at("matrix"),
                          in_suite_file("[matrix]\ntargets = 'x'\nexpect = 'invalid'\n"),
                          {"targets", "expect"});
  for (const char* table : {"suite", "gate", "run"}) {
    expect_read_as_declared(root.at(table),
                            in_suite_file(fmt::format("matrix.targets = 'x'\n[{}]\n", table)));
  }
}

TEST(DeclaredKeys, of_labs) {
  const Key& root = declared::lab();
  expect_read_as_declared(declared::program_item(), in_lab_file(small_lab), {"id", "guarantee"});
  expect_read_as_declared(root.at("limits"), in_lab_file(small_lab + "[limits]\n"));
  expect_read_as_declared(
      root.at("lab"),
      in_lab_file("[lab]\nname = 'x'\n", "[run]\n" + small_lab.substr(small_lab.find("workload"))),
      {"name"});
}

// A key is given a meaningless value, so any error but "unknown" passes.
TEST(DeclaredKeys, include_all_that_the_written_pages_name) {
  std::map<std::string, KeyReaders> tables;
  for (const char* table : {"bootstrap", "catch_up", "convergence", "crashes", "logs", "membership",
                            "programs", "progress", "ready", "recovery", "roles", "setup"}) {
    tables[table] = in_manifest_file(fmt::format("[{}]\n", table));
  }
  for (const char* table : {"check", "expect", "kubernetes", "local", "sim", "ssh", "vm"}) {
    tables[table] = in_plan_file(fmt::format("[{}]\n", table));
  }
  tables["docker"] = {in_manifest_file("[docker]\n").front(), in_plan_file("[docker]\n").front()};
  tables["client"] = in_client_table();
  KeyNames workloads;
  for (const WorkloadDescription& workload : workload_catalog()) workloads.push_back(workload.name);
  tables["workload"] = in_workload_table(workloads);

  static const std::regex dotted(R"([` ]([a-z_]+)\.([a-z_]{4,})(`| ?=))");
  std::map<std::string, KeyNames> keys;
  for (const auto& page :
       std::filesystem::directory_iterator(std::filesystem::path(FAULTRIG_SOURCE_DIR) / "docs")) {
    const std::string name = page.path().filename();
    const bool is_about_code = name == "extending.md" || name == "workloads-in-a-file.md";
    if (!name.ends_with(".md") || is_about_code) continue;
    const std::string text = read_file(page.path());
    for (std::sregex_iterator at(text.begin(), text.end(), dotted), end; at != end; ++at) {
      const std::string table = (*at)[1], key = (*at)[2];
      const bool is_file = key == "toml" || key == "json" || key == "jsonl";
      if (tables.contains(table) && !is_file) keys[table].push_back(key);
    }
  }
  EXPECT_GT(keys.size(), 10u);
  for (const auto& [table, names] : keys) {
    SCOPED_TRACE(table);
    expect_known_keys(names, tables.at(table));
  }
}

}  // namespace
}  // namespace faultrig
