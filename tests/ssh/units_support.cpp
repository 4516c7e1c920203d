#include "tests/ssh/units_support.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <fstream>
#include <stdexcept>

#include "harness/store.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

// raft_kv knows no prefixes, so this program puts one before every key.
constexpr const char* prefixing_client = R"(import json, socket, sys
run, address, port = sys.argv[1:]
node = None
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    body["key"] = f"{run}/{body.get('key')}"
    try:
        node = node or socket.create_connection((address, int(port)), 0.8).makefile("rw")
        print(json.dumps(message), file=node, flush=True)
        answer = json.loads(node.readline())
    except (OSError, ValueError):
        node, answer = None, {"body": {"type": "error", "code": 13, "in_reply_to": body["msg_id"]}}
    print(json.dumps(answer), flush=True)
)";

constexpr const char* manifest_of_units = R"(name = "running"
workloads = ["register"]
node.units = ["kv"]
client.command = ["/usr/bin/python3", "{manifest}/client.py", "{run}", "{address}", "{port}"]
roles.leader_command = ["test", "{node}", "=", "n2"]
)";

// Ours in the second generation, as the kernel names it; "/" is the root.
std::string own_control_group() {
  std::ifstream groups("/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    if (line.starts_with("0::")) return line.substr(3);
  }
  return "/none";
}

fs::path folder_of_own_group() {
  const bool is_unified = fs::exists("/sys/fs/cgroup/cgroup.controllers");
  return (is_unified ? "/sys/fs/cgroup" : "/sys/fs/cgroup/unified") + own_control_group();
}

void remove_control_group(const fs::path& group) {
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(group, ignored)) {
    if (entry.is_directory(ignored)) remove_control_group(entry.path());
  }
  ::rmdir(group.c_str());
}

}  // namespace

RunningCluster::RunningCluster()
    : group_(folder_of_own_group() /
             fmt::format("faultrig_{}.slice", std::hash<std::string>()(hosts_.folder()))) {
  write_file(hosts_.folder() / "client.py", prefixing_client);
  write_file(hosts_.folder() / "target.toml", manifest_of_units);
  std::string peers;
  for (int host = 0; host < size; ++host) {
    peers += fmt::format("{}n{}={}:7000", host == 0 ? "" : ",", host + 1, hosts_.address(host));
  }
  for (int host = 0; host < size; ++host) {
    const fs::path units = hosts_.inside(host, "/run/units");
    fs::create_directory(units);
    fs::create_directory(hosts_.inside(host, "/run/kv"));
    write_file(units / "default.target", "[Unit]\nWants=kv.service\n");
    write_file(units / "kv.service",
               fmt::format("[Unit]\nDefaultDependencies=no\n[Service]\nRestart=always\n"
                           "StandardOutput=journal\nExecStart=/bin/sh -c 'echo kv begins; exec "
                           "{}/bin/raft_kv --node n{} --peers {} --data /run/kv'\n",
                           FAULTRIG_BINARY_DIR, host + 1, peers));
    on(host, fmt::format("{}/tests/ssh/start_systemd {}/m{}.slice >/run/said 2>&1 &",
                         FAULTRIG_SOURCE_DIR, group_.string(), host));
  }
  if (await_healed()) return;
  throw std::runtime_error("systemd did not come up: " + on(0, "cat /run/said").output);
}

RunningCluster::~RunningCluster() {
  std::ofstream(group_ / "cgroup.kill") << 1;
  await([&] {
    remove_control_group(group_);
    return !fs::exists(group_);
  });
}

ProgramEnd RunningCluster::on(int host, const std::string& command) {
  const std::vector<std::string> words = {
      "nsenter", "--mount", "--net", "--target", std::to_string(hosts_.daemon_of(host)),
      "sh",      "-c",      command};
  ProgramEnd end = hosts_.wait(hosts_.start(words, "on-host"), "on-host");
  if (end.output.ends_with('\n')) end.output.pop_back();
  return end;
}

std::string RunningCluster::property(int host, const std::string& name) {
  return on(host, "systemctl show --value kv --property=" + name).output;
}

bool RunningCluster::serves(int host) {
  return on(host,
            "systemctl is-active kv && grep '^State:.[RSD]' "
            "/proc/$(systemctl show --value --property=MainPID kv)/status")
             .exit_code == 0;
}

bool RunningCluster::await_healed() {
  // The agents first: one that still works could strike again.
  if (!await([&] { return hosts_.leftovers().empty(); })) return false;
  for (int host = 0; host < size; ++host) {
    if (!await([&] { return serves(host); })) return false;
  }
  return true;
}

bool RunningCluster::journal_knows_units() const { return own_control_group() == "/"; }

std::vector<std::string> RunningCluster::run(const std::vector<std::string>& more) {
  const fs::path file = hosts_.hosts_file("", [](int) { return "allow_units = [\"kv\"]"; });
  std::vector<std::string> words = {"run", "./target.toml", "--backend", "ssh",    "--hosts",
                                    file,  "--clients",     "3",         "--rate", "50"};
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

void with_running_cluster(const std::function<void(RunningCluster&)>& body) {
  for (const char* program : {"/lib/systemd/systemd", "/usr/bin/python3"}) {
    if (::access(program, X_OK) != 0) GTEST_SKIP() << "NOT TESTED, it needs " << program;
  }
  if (::access((folder_of_own_group() / "cgroup.procs").c_str(), W_OK) != 0) {
    GTEST_SKIP() << "NOT TESTED, it needs a control group of the second generation";
  }
  with_ssh([&] {
    RunningCluster cluster;
    body(cluster);
  });
}

}  // namespace faultrig::live
