// Runs on a cluster that was there before and has to work afterwards, under a real systemd.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <csignal>

#include "checkers/history/json.hpp"
#include "harness/faults/fault_injector.hpp"
#include "harness/store.hpp"
#include "tests/ssh/units_support.hpp"

namespace faultrig::live {
namespace {

// A run that holds n1 down and n2 still until somebody ends it.
pid_t start_striking(RunningCluster& cluster) {
  std::string plan = "[run]\nnodes = 3\nduration_ms = 200000\n";
  for (const auto& [fault, node] : {std::pair("kill", "n1"), std::pair("pause", "n2")}) {
    plan += fmt::format(
        "[[nemesis.script]]\nat_ms = 0\nfault = \"{}\"\ntargets = [\"{}\"]\nfor_ms = 190000\n",
        fault, node);
  }
  write_file(cluster.hosts().folder() / "plan.toml", plan);
  std::vector<std::string> words = cluster.run({"--plan", "plan.toml"});
  words.insert(words.begin(), std::string(FAULTRIG_BINARY_DIR) + "/bin/faultrig");
  const pid_t run = cluster.hosts().start(words, "output");
  EXPECT_TRUE(await([&] { return !cluster.serves(1) && cluster.property(0, "MainPID") == "0"; }))
      << read_file(cluster.hosts().folder() / "output");
  return run;
}

void expect_refusal(const ProgramEnd& end, int code, const std::string& words) {
  EXPECT_EQ(end.exit_code, code) << end.output;
  EXPECT_NE(end.output.find(words), std::string::npos) << end.output;
}

TEST(ssh_units, faults_bite_and_the_cluster_goes_on_with_its_data) {
  with_running_cluster([](RunningCluster& cluster) {
    SshHosts& hosts = cluster.hosts();
    write_file(hosts.folder() / "plan.toml", R"([run]
nodes = 3
duration_ms = 5000
[nemesis]
script = [{at_ms = 1000, fault = "kill", targets = ["n1"], for_ms = 600},
          {at_ms = 2000, fault = "pause", targets = ["n3"], for_ms = 400},
          {at_ms = 3000, fault = "partition-leader", for_ms = 800}]
)");
    const std::string never_killed = cluster.property(2, "MainPID");
    const ProgramEnd end = hosts.faultrig(cluster.run({"--plan", "plan.toml"}));
    // On a busy machine so short a run may show too little.
    EXPECT_TRUE(end.exit_code == 0 || end.exit_code == 2) << end.output;
    const auto latest = hosts.folder() / "runs/latest";
    const Value record = parse_json(read_file(latest / "run.json"));
    ASSERT_EQ(record.find("faults")->as_list().size(), 3u) << end.output;
    for (const Value& value : record.find("faults")->as_list()) {
      const FaultRecord fault = fault_record_from(value);
      EXPECT_TRUE(fault.took_effect) << fault.kind << ": " << to_text(fault.evidence);
      if (fault.family != "partition") continue;
      EXPECT_NE(value.to_string().find(R"("targets":["n2"])"), std::string::npos)
          << value.to_string();
    }
    if (cluster.journal_knows_units()) {
      EXPECT_NE(read_file(latest / "nodes/n1/log.txt").find("kv begins"), std::string::npos);
    }
    ASSERT_TRUE(cluster.await_healed()) << hosts.leftovers();
    EXPECT_EQ(cluster.property(2, "MainPID"), never_killed) << "the end of a run kills nobody";

    // What the first run wrote is still there, and no business of the second.
    const ProgramEnd again = hosts.faultrig(cluster.run({"--faults", "none", "--duration", "2s"}));
    EXPECT_TRUE(again.exit_code == 0 || again.exit_code == 2) << again.output;
  });
}

TEST(ssh_units, every_way_out_heals) {
  with_running_cluster([](RunningCluster& cluster) {
    for (const int signal : {SIGINT, SIGKILL}) {
      const pid_t run = start_striking(cluster);
      ::kill(run, signal);
      cluster.hosts().wait(run, "output");
      ASSERT_TRUE(cluster.await_healed()) << signal << cluster.hosts().leftovers();
    }
  });
}

TEST(ssh_units, a_host_that_is_left_alone_heals_itself) {
  with_running_cluster([](RunningCluster& cluster) {
    const pid_t run = start_striking(cluster);
    for (int host = 0; host < RunningCluster::size; ++host) cluster.hosts().cut_off(host, true);
    ::kill(run, SIGKILL);  // its farewell reaches nobody
    cluster.hosts().wait(run, "output");
    EXPECT_TRUE(cluster.await_healed()) << cluster.hosts().leftovers();
  });
}

TEST(ssh_units, the_guard_heals_when_agent_and_watcher_are_killed) {
  with_running_cluster([](RunningCluster& cluster) {
    const pid_t run = start_striking(cluster);
    // Stopped first, so that neither can undo anything for the other.
    const std::string kill_both =
        "agent=$(cat /var/tmp/faultrig-*/agent.pid) && watcher=$(cut -d' ' -f4 /proc/$agent/stat) "
        "&& kill -STOP $agent $watcher && kill -KILL $agent $watcher";
    ::kill(run, SIGSTOP);  // or the loss of the first host would end the second's agent
    EXPECT_EQ(cluster.on(0, kill_both).exit_code, 0);
    cluster.on(1, kill_both);  // on a busy machine its lease may be over by now
    ::kill(run, SIGCONT);
    EXPECT_EQ(cluster.hosts().wait(run, "output").exit_code, 3);
    EXPECT_TRUE(cluster.await_healed()) << cluster.hosts().leftovers();
  });
}

TEST(ssh_units, what_is_not_allowed_or_does_not_run_is_left_as_it_is) {
  with_running_cluster([](RunningCluster& cluster) {
    SshHosts& hosts = cluster.hosts();
    const std::vector<std::string> run = cluster.run({"--verbose"});
    hosts.hosts_file("", [](int host) { return host == 1 ? "" : "allow_units = [\"kv\"]"; });
    expect_refusal(hosts.faultrig(run), 254, "host 10.77.1.2 does not allow faults of kv.service");
    hosts.hosts_file("allow_units = [\"kv\"]");
    expect_refusal(hosts.faultrig(run), 254, "cannot be set for all hosts");
    expect_refusal(hosts.faultrig(cluster.run({"--nodes", "2"})), 254, "runs on 3 hosts");
    expect_refusal(hosts.faultrig({"run", "./target.toml"}), 254, "--backend ssh --hosts FILE");

    cluster.on(
        0, "systemd-run --unit=shop -p DefaultDependencies=no -p Requires=kv.service sleep 999");
    expect_refusal(hosts.faultrig(run), 3, "a kill would stop shop.service");
    cluster.on(0, "systemctl stop kv");
    expect_refusal(hosts.faultrig(run), 3, "kv.service, which is inactive");
    EXPECT_TRUE(hosts.await_clean()) << hosts.leftovers();
    EXPECT_FALSE(cluster.serves(0)) << "whoever stopped it had a reason";
  });
}

}  // namespace
}  // namespace faultrig::live
