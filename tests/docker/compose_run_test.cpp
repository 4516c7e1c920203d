// Runs from a compose file, as a user starts them, with images that are built from files.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "checkers/history/json.hpp"
#include "checkers/strings.hpp"
#include "harness/store.hpp"
#include "tests/docker/rig_support.hpp"

namespace faultrig::docker {
namespace {

namespace fs = std::filesystem;
using end_to_end::Result;
using end_to_end::ScratchFolder;

// An image with two programs: a replicated store, and one that ends as it is told.
void write_image(const ScratchFolder& scratch) {
  fs::create_directory(scratch.path() / "image");
  fs::copy(programs() / "faultrig_nodes", scratch.path() / "image/raft_kv");
  fs::copy(programs() / "docker_echo_node", scratch.path() / "image/tell");
  scratch.write("image/Dockerfile", "FROM scratch\nCOPY raft_kv tell /bin/\nVOLUME /data\n");
}

// A store on three machines, or three that know nothing of each other.
std::string store(bool is_replicated, const std::string& more = "") {
  std::string text = "services:\n";
  for (int i = 1; i <= 3; ++i) {
    const std::string name = fmt::format("kv{}", i);
    const std::string all = "kv1=10.77.1.1:7000,kv2=10.77.1.2:7000,kv3=10.77.1.3:7000";
    const std::string peers = is_replicated ? all : fmt::format("{0}=10.77.1.{1}:7000", name, i);
    text += fmt::format(
        "  {}:\n    build: image\n    command: /bin/raft_kv --node {} --peers {} "
        "--data /data --trace /data/trace --seed {}\n",
        name, name, peers, i);
    if (i == 1) text += "    healthcheck: {test: [CMD, /bin/tell, x, x, /data, x, done]}\n";
    if (i == 3) text += "    depends_on: {kv1: {condition: service_healthy}}\n";
  }
  return text + more;
}

Result run_compose(const ScratchFolder& scratch, const std::string& text,
                   std::vector<std::string> more = {}) {
  scratch.write("compose.yaml", text);
  std::vector<std::string> words = {"run", "./compose.yaml", "--runs", "runs", "--duration",
                                    "8s",  "--seed",         "1"};
  words.insert(words.end(), more.begin(), more.end());
  return end_to_end::faultrig(words, scratch.path());
}

constexpr const char* asked = "x-faultrig: {ask: [kv1, kv2, kv3], protocol: json, port: 7000}\n";

TEST(docker_compose, services_are_nodes_and_valid_under_faults) {
  FAULTRIG_NEED_STATIC_TARGET();
  FAULTRIG_NEED_ENGINE(engine);
  const ScratchFolder scratch;
  write_image(scratch);
  const std::string job =
      "  prepare:\n    build: image\n    command: /bin/tell x x /data x done\n"
      "    depends_on: [kv1]\n  app:\n    build: image\n"
      "    command: /bin/tell 0.0.0.0 80 /data x\n    ports: [\"8080:80\"]\n"
      "    depends_on: {prepare: {condition: service_completed_successfully}}\n";
  const Result result =
      run_compose(scratch, store(true, job) + asked, {"--faults", "partition,kill,pause"});
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_TRUE(says(result.output, "ports are not published"));
  const Value record = parse_json(read_file(scratch.path() / "runs/latest/run.json"));
  EXPECT_EQ(record.string_or("backend", "?"), "docker");
  const std::string history = read_file(scratch.path() / "runs/latest/history.jsonl");
  EXPECT_TRUE(says(history, "\"kv2\""));
  EXPECT_EQ(history.find("\"app\""), std::string::npos) << "no client asks it";
  const std::string hosts = read_file(scratch.path() / "runs/latest/nodes/app/log.txt");
  EXPECT_TRUE(says(hosts, "10.77.1.2\tkv2\n"));
  EXPECT_TRUE(engine.things().empty()) << "nor is a volume left";
}

TEST(docker_compose, stores_that_do_not_know_each_other_are_convicted) {
  FAULTRIG_NEED_STATIC_TARGET();
  FAULTRIG_NEED_ENGINE(engine);
  const ScratchFolder scratch;
  write_image(scratch);
  const Result result =
      run_compose(scratch, store(false) + asked, {"--faults", "none", "--workload", "register"});
  EXPECT_EQ(result.exit_code, 1) << result.output;
  // Timing decides whether the first anomaly is a stale read or a value that goes back.
  EXPECT_TRUE(says(result.output, "INVALID: linearizable"));
  EXPECT_TRUE(says(result.output, "kv"));
}

TEST(docker_compose, mounts_are_filled_and_shared_as_under_compose) {
  FAULTRIG_NEED_STATIC_TARGET();
  FAULTRIG_NEED_ENGINE(engine);
  const ScratchFolder scratch;
  write_image(scratch);
  scratch.write("image/starts", "xxxx");
  scratch.write("image/Dockerfile",
                "FROM scratch\nCOPY raft_kv tell /bin/\nCOPY starts /seeded/\n"
                "VOLUME /data\n");
  fs::create_directory(scratch.path() / "spool");
  // Each job adds one to the count in its folder, and prints it.
  const auto job = [](const char* name, const char* folder, const char* rest) {
    return fmt::format("  {}: {{build: image, command: /bin/tell x x {} x done, {}}}\n", name,
                       folder, rest);
  };
  const std::string jobs =
      job("first", "/project/spool", "volumes: ['.:/project']") +
      job("second", "/spool",
          "volumes: ['./spool:/spool'], "
          "depends_on: {first: {condition: service_completed_successfully}}") +
      job("seeded", "/seeded", "volumes: ['state:/seeded']") +
      job("memory", "/seeded",
          "tmpfs: [/a], volumes: [{type: tmpfs, target: /seeded}, {type: tmpfs, target: /data}]") +
      "volumes: {state: {}}\n"
      "x-faultrig: {ask: [kv1, kv2, kv3], protocol: json, port: 7000, "
      "jobs: [second, seeded, memory]}\n";
  const Result result = run_compose(scratch, store(true, jobs), {"--faults", "power-one"});
  EXPECT_EQ(result.exit_code, 0) << result.output;
  const auto log = [&](const std::string& name) {
    return read_file(scratch.path() / "runs/latest/nodes" / name / "log.txt");
  };
  EXPECT_TRUE(says(log("second"), "start 2 "));
  EXPECT_TRUE(says(log("seeded"), "start 5 "));
  EXPECT_TRUE(says(log("memory"), "start 1 "));
  EXPECT_TRUE(fs::is_empty(scratch.path() / "spool"));
  EXPECT_TRUE(engine.things().empty());
}

TEST(docker_compose, power_failures_reach_only_volumes_whose_users_all_fail) {
  FAULTRIG_NEED_STATIC_TARGET();
  FAULTRIG_NEED_ENGINE(engine);
  const ScratchFolder scratch;
  write_image(scratch);
  const auto file = [](const char* data) {
    return fmt::format(
        "services:\n"
        "  agent: {{build: image, command: /bin/tell 0.0.0.0 80 /none x, volumes: ['all:/data']}}\n"
        "  kv: {{build: image, volumes: ['all:/data'], command: '/bin/raft_kv --node kv --peers "
        "kv=10.77.1.2:7000 --data {} --trace /trace --seed 1'}}\n"
        "volumes: {{all: {{}}}}\nx-faultrig: {{ask: [kv], protocol: json, port: 7000}}\n",
        data);
  };
  const Result alone = run_compose(scratch, file("/data"), {"--faults", "power-one"});
  EXPECT_EQ(alone.exit_code, 0) << alone.output;
  EXPECT_TRUE(says(alone.output, "no fault reached the volume all"));

  const Result together = run_compose(scratch, file("/data"), {"--faults", "power-all"});
  EXPECT_EQ(together.exit_code, 0) << together.output;
  EXPECT_EQ(together.output.find("no fault reached"), std::string::npos) << together.output;

  const Result outside = run_compose(scratch, file("/elsewhere"), {"--faults", "power-all"});
  EXPECT_EQ(outside.exit_code, 2) << outside.output;
  EXPECT_TRUE(says(outside.output, "outlived a power failure"));

  const std::string with_sources =
      strings::replace_all(file("/elsewhere"), "['all:/data']", "['./image:/src']");
  EXPECT_TRUE(says(run_compose(scratch, with_sources, {"--faults", "power-all"}).output,
                   "outlived a power failure"));
}

TEST(docker_compose, what_never_gets_ready_is_said_with_its_reason) {
  FAULTRIG_NEED_STATIC_TARGET();
  FAULTRIG_NEED_ENGINE(engine);
  const ScratchFolder scratch;
  write_image(scratch);
  const std::string one =
      "services:\n  sick:\n    build: image\n    command: /bin/tell 0.0.0.0 80 /data x\n"
      "    ports: [\"80\"]\n";
  const std::string asks = "x-faultrig: {protocol: json}\n";
  const auto why = [&] {
    return parse_json(read_file(scratch.path() / "runs/latest/run.json"))
        .string_or("environment_error", "");
  };
  const Result unhealthy = run_compose(
      scratch,
      one + "    healthcheck: {test: [CMD, /bin/tell, x, x, /data, x, exit], interval: 1s}\n" +
          asks);
  EXPECT_EQ(unhealthy.exit_code, 3) << unhealthy.output;
  EXPECT_TRUE(says(why(), "the health check of sick does not pass"));
  // Which of its last lines, nobody can say: it wrote to two streams.
  EXPECT_TRUE(says(why(), "it exited with status 3 and printed: "));

  const Result failed =
      run_compose(scratch, one + "  job: {build: image, command: /bin/tell x x /data x exit}\n" +
                               "x-faultrig: {protocol: json, jobs: [job]}\n");
  EXPECT_EQ(failed.exit_code, 3) << failed.output;
  EXPECT_TRUE(says(why(), "the job job ended with exit 3"));

  const Result missing = run_compose(
      scratch, "services: {db: {image: \"no/such:image\"}}\nx-faultrig: {protocol: redis}\n");
  EXPECT_EQ(missing.exit_code, 3) << missing.output;
  EXPECT_TRUE(says(missing.output, "docker pull no/such:image"));

  scratch.write("image/Dockerfile", "FROM scratch\nCOPY nothing /\n");
  const Result unbuilt = run_compose(scratch, store(true) + asked);
  EXPECT_EQ(unbuilt.exit_code, 3) << unbuilt.output;
  EXPECT_TRUE(says(unbuilt.output, "the end of the build log:"));
  EXPECT_TRUE(engine.things().empty());
}

TEST(docker_compose, what_cannot_be_is_refused_before_anything_starts) {
  const ScratchFolder scratch;
  ::setenv("DOCKER_HOST", ("unix://" + (scratch.path() / "none.sock").string()).c_str(), 1);
  const auto refused = [&](const std::string& text, std::vector<std::string> more,
                           const std::string& why) {
    const Result result = run_compose(scratch, text, std::move(more));
    EXPECT_EQ(result.exit_code, 254) << result.output;
    EXPECT_TRUE(says(result.output, why));
    EXPECT_FALSE(fs::exists(scratch.path() / "runs"));
  };
  const std::string redis = "services: {db: {image: redis}}\n";
  refused(redis, {"--backend", "local"}, "a compose file needs containers");
  refused(redis, {"--nodes", "3"}, "has 1 node, not 3");
  refused(redis, {"--set", "target.ask=bd"}, "did you mean `db`?");
  refused("services: {a: {image: etcd}, b: {image: patroni}}\n", {"--set", "client.isolation=none"},
          "isolation");
  refused("services: {a: {image: mine}, b: {image: yours}}\n", {"--set", "client.protocol=http"},
          "x-faultrig:\n  ask: [a, b]");
  refused("services: {a: {image: mine, network_mode: host}}\n", {},
          "which faultrig cannot partition");
}

}  // namespace
}  // namespace faultrig::docker
