// Every key that the manual documents is known to the reader of its file.
//
// A key is given a meaningless value, so any error but "unknown" passes. Each group of keys is also
// tried with an invented key, to show that its reader would have objected.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <regex>
#include <sstream>

#include "campaign/grade/lab.hpp"
#include "campaign/suite/suite.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/store.hpp"
#include "live/clients/catalog.hpp"
#include "live/ssh/hosts.hpp"
#include "runner/backend.hpp"
#include "runner/experiment.hpp"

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

KeyReaders in_nemesis_tables(const KeyNames& starts) {
  KeyReaders readers;
  for (const std::string& start : starts) {
    readers.emplace_back([=](const std::string& line) {
      resolve_plan(
          read_plan(fmt::format("run = {{target = 'raft_kv', backend = 'sim'}}\n{}{}", start, line),
                    "p"),
          PlanSource::file, 1);
    });
  }
  return readers;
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

// The words in backticks that look like keys or table headers, outside of parentheses.
KeyNames quoted_keys(const std::string& text) {
  static const std::regex remark(R"(\([^()]*\))"), quoted("`([^`]*)`");
  static const std::regex key(R"(([a-z][a-z_.]*|\[+[a-z_.]+\]+)( = .*)?)");
  const std::string plain = std::regex_replace(text, remark, "");
  KeyNames keys;
  for (std::sregex_iterator at(plain.begin(), plain.end(), quoted), end; at != end; ++at) {
    std::smatch match;
    const std::string word = (*at)[1];
    if (std::regex_match(word, match, key)) keys.push_back(match[1]);
  }
  return keys;
}

// From `start` up to the next `end`.
std::string manual_passage(const std::string& page, const std::string& start,
                           const std::string& end = "\n\n") {
  const std::string text = read_file(std::filesystem::path(FAULTRIG_SOURCE_DIR) / "docs" / page);
  const std::size_t at = text.find(start);
  if (at == text.npos) throw std::out_of_range(page + " no longer has: " + start);
  return text.substr(at, text.find(end, at + start.size()) - at);
}

// The cells of each row of the table that has this header.
std::vector<KeyNames> manual_rows(const std::string& page, const std::string& header) {
  std::vector<KeyNames> rows;
  std::istringstream lines(manual_passage(page, header));
  for (std::string line; std::getline(lines, line);) {
    std::istringstream cells(line.substr(1));
    rows.emplace_back();
    for (std::string cell; std::getline(cells, cell, '|');) rows.back().push_back(cell);
  }
  rows.erase(rows.begin(), rows.begin() + 2);
  return rows;
}

KeyNames table_keys(const std::string& page, const std::string& header, std::size_t column = 0) {
  std::string cells;
  for (const KeyNames& row : manual_rows(page, header)) cells += row.at(column);
  return quoted_keys(cells);
}

// The keys in a text, without its table headers and the words that are values.
KeyNames plain_keys(const std::string& text, const KeyNames& values = {}) {
  KeyNames keys = quoted_keys(text);
  std::erase_if(keys, [&](const std::string& key) {
    return key.starts_with('[') || std::ranges::count(values, key) > 0;
  });
  return keys;
}

TEST(DocumentedKeys, of_manifests) {
  for (const char* header : {"| the system |", "| a node |", "| observing the system |"}) {
    expect_known_keys(table_keys("manifest.md", header), in_manifest_file());
  }
  expect_known_keys(plain_keys(manual_passage("manifest.md", "| `[[bugs]]` |", "\n")),
                    in_manifest_file("[[bugs]]\n"));
  expect_known_keys(table_keys("kubernetes.md", "| key | meaning |"),
                    in_plan_file("[kubernetes]\n"));
}

TEST(DocumentedKeys, of_clients) {
  if (std::ranges::count(live::client_protocols(), nullptr, &live::ClientProtocol::make) > 0) {
    GTEST_SKIP() << "NOT TESTED, this build lacks a database client";
  }
  expect_known_keys(table_keys("clients.md", "| `protocol` | workloads |", 2), in_client_table());
  expect_known_keys(table_keys("clients.md", "| key | meaning |"), in_client_table());
}

TEST(DocumentedKeys, of_plans) {
  for (const KeyNames& row : manual_rows("running.md", "| table | keys |")) {
    const std::string table = quoted_keys(row.at(0)).at(0);
    if (table == "[target]") continue;  // the manifest declares these
    const KeyReader read = [&](const std::string& line) {
      const std::string target =
          table == "[run]" ? "\ntarget = 'raft_kv'" : "\n[run]\ntarget = 'raft_kv'";
      const std::string fault = table == "[[nemesis.script]]" ? "\nfault = 'kill-one'" : "";
      resolve_plan(read_plan(fmt::format("{}\n{}{}{}", table, line, fault, target), "p"),
                   PlanSource::file, 1);
    };
    expect_known_keys(plain_keys(row.at(1)), {read});
  }
  expect_known_keys(plain_keys(manual_passage("backends.md", "`[sim]` accepts")),
                    in_plan_file("[sim]\n"));
}

TEST(DocumentedKeys, of_workloads) {
  for (const KeyNames& row : manual_rows("workloads.md", "| workload | options |")) {
    for (const std::string& workload : quoted_keys(row.at(0))) {
      expect_known_keys(quoted_keys(row.at(1)), in_workload_table({workload}));
    }
  }
}

TEST(DocumentedKeys, of_faults) {
  KeyNames starts = {"[nemesis]\n", "nemesis.faults = ['swarm']\n[nemesis.swarm]\n"};
  for (const std::string& family : fault_families()) starts.push_back("[nemesis." + family + "]\n");
  expect_known_keys(table_keys("faults.md", "| option | meaning (default) |"),
                    in_nemesis_tables(starts));
  expect_known_keys(table_keys("faults.md", "| key | meaning (default) |"),
                    in_nemesis_tables({"[[nemesis.script]]\nwait = 'leader'\n"}));
}

TEST(DocumentedKeys, of_hosts) {
  KeyNames keys = table_keys("backends.md", "| key | meaning (default) |");
  keys.insert(keys.end(), {"allow_units", "disposable", "boot_timeout_s", "boot_patience_s"});
  expect_known_keys(keys, {[](const std::string& line) {
                      live::read_ssh_hosts("[[hosts]]\n" + line, "hosts.toml", {});
                    }});
}

TEST(DocumentedKeys, of_suites) {
  expect_known_keys(plain_keys(manual_passage("suites.md", "- `targets` and `plans`"),
                               {"run", "bugs", "workload.keys", "suite.json"}),
                    in_suite_file("[matrix]\n"));
  const KeyNames expectations = plain_keys(manual_passage("suites.md", "- `skip = "));
  expect_known_keys(expectations, in_suite_file("matrix.targets = 'x'\n[[matrix.except]]\n"));
  expect_known_keys({expectations.begin() + 1, expectations.end()}, in_suite_file("[matrix]\n"));
  KeyNames gate = table_keys("suites.md", "| result in `suite.json` |", 3);
  gate.insert(gate.end(),
              {"min_operations", "min_faults", "min_updates_under_faults", "least_faults"});
  expect_known_keys(gate, in_suite_file("[gate]\n"));
  expect_known_keys(gate, in_suite_file("suite.profile = 'p'\n[profile.p.gate]\n"));
  for (const char* table : {"[run]\n", "[check]\n", "[[matrix.options]]\n", "[profile.p.run]\n"}) {
    expect_known_keys(
        {"consistency", "promise", "nodes", "rules", "limits", "bugs"},
        in_suite_file(
            std::string("suite.profile = 'p'\nprofile.p.budget = '1m'\nmatrix.targets = 'x'\n") +
            table));
  }
}

TEST(DocumentedKeys, of_labs) {
  const auto keys_of = [](const std::string& table) {
    return plain_keys(manual_passage("grading.md", "- **`" + table + "`**", "\n- "));
  };
  expect_known_keys(keys_of("[lab]"), in_lab_file("[lab]\n"));
  expect_known_keys(keys_of("[[program]]"), in_lab_file("lab.name = 'x'\n[[program]]\n"));
  expect_known_keys(keys_of("[[item]]"), in_lab_file(small_lab));
  expect_known_keys(keys_of("[[mistake]]"), in_lab_file(small_lab + "[[mistake]]\n"));
  expect_known_keys(plain_keys(manual_passage("grading.md", "- **`[limits]`**")),
                    in_lab_file(small_lab + "[limits]\n"));
  for (const char* schedule : {"[[item.schedule]]\n", "schedules = ['a']\n[schedule.a]\n"}) {
    expect_known_keys({"description", "tells", "check.consistency"},
                      in_lab_file(small_lab + schedule));
  }
}

// The manual names many keys only in passing, together with their table.
TEST(DocumentedKeys, in_any_sentence) {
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
      if (tables.contains(table) && key != "toml" && key != "json") keys[table].push_back(key);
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
