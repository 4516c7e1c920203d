// What the backend concludes from a pod's status and logs, without a cluster.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>

#include "checkers/history/json.hpp"
#include "live/agent/pod_host.hpp"
#include "live/agent/pod_logs.hpp"
#include "live/kubernetes/container_exits.hpp"
#include "live/kubernetes/pod_node.hpp"

namespace faultrig::live {
namespace {

using namespace std::chrono_literals;

constexpr ContainerExits::Moment run_start{};

// Its container runs for the second time, and the first process ended with `code`.
PodFacts restarted_pod(int code, const char* reason = "Error", const char* probe = "") {
  return pod_facts_of(parse_json(fmt::format(
      R"({{"spec": {{"containers": [{{"name": "db" {}}}]}}, "status": {{"containerStatuses": [
          {{"name": "db", "containerID": "containerd://second", "restartCount": 1,
            "state": {{"running": {{}}}}, "lastState": {{"terminated":
              {{"containerID": "containerd://first", "exitCode": {}, "reason": "{}"}}}}}}]}}}})",
      probe, code, reason)));
}

TEST(ContainerExits, a_crash_is_shown_once_and_before_the_log_of_the_next_process) {
  ContainerExits exits;
  exits.observe(restarted_pod(2), false, run_start);
  EXPECT_EQ(exits.show(run_start), std::nullopt) << "its last lines are still on their way";
  EXPECT_EQ(exits.show(run_start + 1s), "exit 2");
  EXPECT_EQ(exits.readable_logs().at("db"), 0);
  exits.release(run_start + 2s);
  exits.observe(restarted_pod(2), false, run_start + 2s);
  EXPECT_EQ(exits.show(run_start + 9s), std::nullopt);
  EXPECT_EQ(exits.readable_logs().at("db"), 1);
}

TEST(ContainerExits, exits_before_the_run_and_our_kills_are_not_shown) {
  ContainerExits earlier, killed;
  earlier.observe(restarted_pod(2), true, run_start);
  EXPECT_FALSE(earlier.has_pending());
  killed.note_kill({"0::/kubepods/pod1/cri-containerd-first.scope"}, run_start);
  killed.observe(restarted_pod(137), false, run_start);
  EXPECT_FALSE(killed.has_pending());
  EXPECT_FALSE(killed.was_killed("second"));
}

TEST(ContainerExits, a_crash_during_a_kill_fault_is_shown_when_the_fault_ends) {
  ContainerExits exits;
  exits.note_kill({}, run_start);
  exits.observe(restarted_pod(139), false, run_start);
  EXPECT_EQ(exits.show(run_start + 5s), std::nullopt);
  exits.release(run_start + 5s);
  EXPECT_EQ(exits.show(run_start + 6s), "exit 139");
}

TEST(ContainerExits, a_liveness_probe_explains_only_the_signals_that_kubelet_sends) {
  const auto is_shown = [](int code, const char* reason) {
    ContainerExits exits;
    exits.observe(restarted_pod(code, reason, R"(, "livenessProbe": {})"), false, run_start);
    EXPECT_NE(exits.has_pending(), exits.probe_restarts() == 1);
    return exits.has_pending();
  };
  EXPECT_FALSE(is_shown(0, "Completed"));
  EXPECT_FALSE(is_shown(137, "Error"));
  EXPECT_TRUE(is_shown(137, "OOMKilled"));
  EXPECT_TRUE(is_shown(2, "Error"));
}

TEST(PodLogs, partial_lines_are_joined_within_their_stream) {
  ContainerLogDecoder decoder;
  std::string output;
  decoder.decode("the end of a record\nT stdout P one \nT stderr F other\nT stdout F li", output);
  decoder.decode("ne\nT stdout F \n{\"log\":\"docker\\n\",\"stream\":\"stdout\"}\n", output);
  EXPECT_EQ(output, "other\none line\n\ndocker\n");
}

TEST(PodLogs, no_line_is_lost_at_a_rotation_or_a_restart) {
  const auto folder = std::filesystem::path(testing::TempDir()) / fmt::format("logs{}", getpid());
  std::filesystem::create_directories(folder / "db");
  const auto log = [&](const char* file, const char* text) {
    std::ofstream(folder / "db" / file, std::ios::app) << "T stdout F " << text << "\n";
  };
  log("3.log", "before the run");
  PodLogs logs(folder);
  logs.allow("db", 3, true);
  log("3.log", "a");
  std::filesystem::rename(folder / "db/3.log", folder / "db/3.log.1");
  log("3.log", "b");
  log("4.log", "c");
  EXPECT_EQ(logs.read(), "a\nb\n");
  logs.allow("db", 4, true);
  EXPECT_EQ(logs.read(), "c\n");
  std::filesystem::remove_all(folder);
}

}  // namespace
}  // namespace faultrig::live
