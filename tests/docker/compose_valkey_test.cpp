// Compose files without an x-faultrig block, run with a real Valkey or Redis server.
#include <gtest/gtest.h>

#include <filesystem>
#include <optional>

#include "harness/store.hpp"
#include "live/node_commands.hpp"
#include "tests/docker/rig_support.hpp"

namespace faultrig::docker {
namespace {

using end_to_end::Result;

std::string first_program(std::initializer_list<const char*> names) {
  for (const char* name : names) {
    if (std::string path = live::find_program(name); !path.empty()) return path;
  }
  return "";
}

// Arguments: the server, its command-line client and busybox.
constexpr const char* make_image = R"sh(set -e
mkdir -p root/bin root/data root/tmp
cp "$1" root/bin/valkey-server
cp "$2" root/bin/valkey-cli
cp "$3" root/bin/busybox
for tool in sh sleep grep hostname test; do ln -s busybox root/bin/$tool; done
for library in $(ldd "$@" | grep -v ':$' | grep -o '/[^ ]*'); do
  case $library in */ld-*) cp -L --parents "$library" root ;; *) cp -L "$library" root/bin ;; esac
done
tar c -C root . | docker import -c 'ENV PATH=/bin LD_LIBRARY_PATH=/bin' -c 'WORKDIR /data' \
  - valkey/valkey:9
rm -r root
)sh";

class ComposeValkey : public testing::Test {
 protected:
  void SetUp() override {
    // In Debian's redis-tools, redis-check-rdb is the server under another name.
    const std::string server = first_program({"valkey-server", "redis-server", "redis-check-rdb"});
    const std::string client = first_program({"valkey-cli", "redis-cli"});
    const std::string busybox = first_program({"busybox"});
    if (server.empty() || client.empty() || busybox.empty() || first_program({"docker"}).empty()) {
      GTEST_SKIP() << "NOT TESTED: install redis-tools or Valkey, busybox and the docker command";
    }
    if (const std::string why = no_private_engine(); !why.empty())
      GTEST_SKIP() << "NOT TESTED: " << why;
    ::setenv("DOCKER_HOST", ("unix://" + engine_.emplace().socket()).c_str(), 1);
    const Result made = end_to_end::run(
        {"/bin/sh", "-c", make_image, "sh", server, client, busybox}, scratch.path());
    ASSERT_EQ(made.exit_code, 0) << made.output;
  }

  Result run_file(const std::string& text, std::vector<std::string> options = {
                                               "--faults", "none", "--duration", "2s"}) const {
    scratch.write("compose.yaml", text);
    options.insert(options.begin(), {"run", "./compose.yaml", "--runs", "runs", "--rate", "30"});
    return end_to_end::faultrig(options, scratch.path());
  }

  end_to_end::ScratchFolder scratch;

 private:
  std::optional<PrivateEngine> engine_;
};

TEST_F(ComposeValkey,
       an_unchanged_cluster_with_a_password_and_host_names_loses_writes_in_a_failover) {
  const std::filesystem::path files =
      std::filesystem::path(FAULTRIG_SOURCE_DIR) / "tests/docker/compose_files";
  const Result result = run_file(
      read_file(files / "valkey_cluster.yaml"),
      {"--faults", "partition-leader", "--duration", "30s", "--set", "nemesis.duration_ms=12000"});
  EXPECT_EQ(result.exit_code, 1) << result.output;
  EXPECT_TRUE(says(result.output, " lost"));
  EXPECT_TRUE(says(result.output, "form exited with status 0 and is treated as a set-up job"));
  EXPECT_TRUE(says(result.output, "(cluster mode; password from VALKEY_PASSWORD of a)"));
  EXPECT_EQ(result.output.find("correct-horse"), std::string::npos);
  const Result stored =
      end_to_end::run({"/bin/grep", "-rl", "correct-horse", "runs"}, scratch.path());
  EXPECT_EQ(stored.exit_code, 1) << "the password is stored in " << stored.output;
}

TEST_F(ComposeValkey, fixed_addresses_and_a_port_for_each_node_are_honored) {
  const Result result = run_file(R"(services:
  a:
    image: valkey/valkey:9
    command: valkey-server --protected-mode no --port 7001 --repl-diskless-sync-delay 0
    networks: {net: {ipv4_address: 172.28.5.10}}
  b:
    image: valkey/valkey:9
    command: valkey-server --protected-mode no --port 7002 --replicaof 172.28.5.10 7001
    networks: [net]
  shell: {image: "valkey/valkey:9", command: sleep infinity, networks: [net]}
networks: {net: {ipam: {config: [{subnet: 172.28.5.0/24}]}}}
)");
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_TRUE(says(result.output, "clients speak redis to a:7001, b:7002, and not to shell"));
}

TEST_F(ComposeValkey, sentinels_are_found_with_their_ports_passwords_and_primary) {
  const Result result = run_file(R"(x-sentinel: &sentinel
  image: valkey/valkey:9
  depends_on: [db]
  command:
    - sh
    - -c
    - |
      printf '%s\n' "port $$PORT" 'requirepass watch' 'sentinel resolve-hostnames yes' \
        'sentinel announce-hostnames yes' 'sentinel monitor main store 6379 2' \
        'sentinel auth-pass main data' > s.conf
      exec valkey-server s.conf --sentinel
services:
  db: {image: "valkey/valkey:9", container_name: store, command: valkey-server --requirepass data}
  s1: {<<: *sentinel, environment: {PORT: 5001}}
  s2: {<<: *sentinel, environment: {PORT: 5002}}
)");
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_TRUE(
      says(result.output, "s1:5001, s2:5002 (Sentinels of the primary main; password from"));
  const std::string history = read_file(scratch.path() / "runs/latest/history.jsonl");
  EXPECT_EQ(history.find("\"fail\""), std::string::npos) << history;
}

TEST_F(ComposeValkey, jobs_get_health_checks_and_restarts) {
  const Result result = run_file(R"(services:
  prepare:
    image: valkey/valkey:9
    command: sh -c 'echo protected-mode no > /shared/conf;
      until test -e /shared/seeded; do sleep 1; done'
    volumes: [shared:/shared]
    healthcheck: {test: [CMD, test, -s, /shared/conf]}
  db:
    image: valkey/valkey:9
    command: valkey-server /shared/conf
    volumes: [shared:/shared]
    depends_on: {prepare: {condition: service_healthy}}
  seed:
    image: valkey/valkey:9
    command: sh -c 'test -e tried || { echo > tried; exit 1; }; echo > /shared/seeded'
    volumes: [shared:/shared]
    restart: on-failure
    depends_on: [db]
volumes: {shared: }
x-faultrig: {jobs: [prepare, seed]}
)");
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

TEST_F(ComposeValkey, what_cannot_be_decided_is_one_message_with_the_lines_to_add) {
  const std::string two = R"(services:
  cache: {image: "valkey/valkey:9", command: valkey-server --protected-mode no}
  queue: {image: "valkey/valkey:9", build: nowhere, command: valkey-server --protected-mode no}
)";
  const Result undecided = run_file(two);
  EXPECT_EQ(undecided.exit_code, 254) << undecided.output;
  EXPECT_TRUE(says(undecided.output, "\nx-faultrig:\n  ask: [cache]\n"));
  const Result decided = run_file(two + "x-faultrig:\n  ask: [cache]\n");
  EXPECT_EQ(decided.exit_code, 0) << decided.output;
  EXPECT_TRUE(says(decided.output, "service queue uses the existing image"));
}

}  // namespace
}  // namespace faultrig::docker
