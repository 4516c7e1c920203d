// The workers, jobs and mounts of a compose file, in an application made of shell scripts.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "harness/store.hpp"
#include "live/node_commands.hpp"
#include "tests/docker/rig_support.hpp"

namespace faultrig::docker {
namespace {

using end_to_end::Result;

// Its argument is busybox. The API does most orders itself, and leaves every tenth to a worker.
constexpr const char* make_shop_image = R"sh(set -e
mkdir -p root/bin root/tmp root/www/cgi-bin
cp "$1" root/bin/busybox
for tool in sh sleep httpd wget ls mv rm grep mkdir tr sed; do ln -s busybox root/bin/$tool; done
cat >root/www/cgi-bin/add <<'END'
#!/bin/sh
case $QUERY_STRING in *0) folder=todo ;; *) folder=done ;; esac
: >"/data/$folder/$QUERY_STRING"
printf 'Content-Type: application/json\r\n\r\n{}'
END
cat >root/www/cgi-bin/list <<'END'
#!/bin/sh
printf 'Content-Type: application/json\r\n\r\n[%s]' "$(ls /data/done | tr '\n' , | sed 's/,$//')"
END
cat >root/bin/batch <<'END'
#!/bin/sh
for order in $(ls /data/todo); do mv "/data/todo/$order" /data/done; done
END
chmod +x root/www/cgi-bin/* root/bin/batch
tar c -C root . | docker import -c 'ENV PATH=/bin' - shop:1
rm -r root
)sh";

class ComposeWorkers : public testing::Test {
 protected:
  void SetUp() override {
    const std::string busybox = live::find_program("busybox");
    if (busybox.empty() || live::find_program("docker").empty() ||
        end_to_end::run({"ldd", busybox}, scratch_.path()).exit_code == 0) {
      GTEST_SKIP() << "NOT TESTED: install busybox-static and the docker command";
    }
    if (const std::string why = no_private_engine(); !why.empty())
      GTEST_SKIP() << "NOT TESTED: " << why;
    ::setenv("DOCKER_HOST", ("unix://" + engine_.emplace().socket()).c_str(), 1);
    const Result made =
        end_to_end::run({"/bin/sh", "-c", make_shop_image, "sh", busybox}, scratch_.path());
    ASSERT_EQ(made.exit_code, 0) << made.output;
  }

  // `rest` has the other services, and then any further keys of the file.
  Result run_shop(const std::string& rest, std::vector<std::string> options = {"--faults", "none"},
                  const std::string& settings = "") const {
    scratch_.write("compose.yaml", fmt::format(R"(
x-faultrig:
  ask: [api]
  protocol: http
  port: 80
  workload: delivery
  add: GET /cgi-bin/add?{{element}}
  read: GET /cgi-bin/list
  {}
x-shop: &shop {{image: "shop:1", volumes: ["orders:/data"]}}
volumes: {{orders: {{}}, settings: {{}}}}
services:
  api: {{<<: *shop, command: sh -c 'mkdir -p /data/todo /data/done; exec httpd -f -h /www'}}
{})",
                                               settings, rest));
    options.insert(options.begin(),
                   {"run", "./compose.yaml", "--runs", "runs", "--rate", "30", "--duration", "5s",
                    "--seed", "1", "--set", "workload.within_ms=3000"});
    return end_to_end::faultrig(options, scratch_.path());
  }

  std::string stored(const std::string& file) const {
    return read_file(scratch_.path() / "runs/latest" / file);
  }

 private:
  end_to_end::ScratchFolder scratch_;
  std::optional<PrivateEngine> engine_;
};

constexpr const char* steady_worker =
    "  worker: {<<: *shop, command: sh -c 'while sleep 0.2; do batch; done'}\n";

TEST_F(ComposeWorkers, one_that_always_restarts_is_no_job) {
  const Result result =
      run_shop("  worker: {<<: *shop, command: batch, restart: always, depends_on: [api]}\n");
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

TEST_F(ComposeWorkers, a_call_that_gets_no_link_fault_is_named) {
  const Result result =
      run_shop(std::string(steady_worker) + R"(  queue: {image: "shop:1", command: httpd -f -h /www}
  poller: {image: "shop:1", command: sh -c 'while sleep 0.1; do wget -qO- queue/x 2>/tmp/e; done'}
)",
               {"--faults", "link"});
  EXPECT_TRUE(says(result.output, "poller and queue exchanged packets, but no link fault"));
}

TEST_F(ComposeWorkers, a_wrong_port_is_named_before_the_timeout) {
  const Result result = run_shop(steady_worker, {"--set", "client.port=81", "--ready", "13s"});
  EXPECT_EQ(result.exit_code, 3) << result.output;
  EXPECT_TRUE(says(result.output, "waiting for api: it listens on port 80, not on 81"));
}

TEST_F(ComposeWorkers, one_without_depends_on_may_die_in_an_outage) {
  const Result result = run_shop(R"(  queue: {image: "shop:1", command: httpd -f -h /www}
  worker:
    <<: *shop
    restart: always
    command:
      - sh
      - -c
      - |
        until wget -qO- queue/cgi-bin/list >/tmp/list; do sleep 0.1; done
        while wget -qO- queue/cgi-bin/list >/tmp/list; do batch; sleep 0.05; done
        echo 'Traceback (most recent call last):'
        echo '  File "/app/worker.py", line 5, in <module>'
        echo 'ConnectionResetError: [Errno 104] Connection reset by peer'
        exit 1
)",
                                 {"--faults", "kill", "--set", "nemesis.kill.targets=[\"queue\"]"});
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_TRUE(says(result.output, "ConnectionResetError"));
}

TEST_F(ComposeWorkers, one_that_is_not_started_is_named_unless_it_is_left_out) {
  const std::string worker = "  worker: {<<: *shop, command: batch, deploy: {replicas: 0}}\n";
  // The list may happen to stop at a usual page size, which would be the first explanation.
  const std::vector<std::string> flags = {"--faults", "none", "--set", "workload.whole_reads=true"};
  const Result forgotten = run_shop(worker, flags);
  EXPECT_EQ(forgotten.exit_code, 2) << forgotten.output;
  EXPECT_TRUE(says(forgotten.output, "The compose file does not start worker"));

  const Result left_out = run_shop(worker, flags, "leave_out: [worker]");
  EXPECT_EQ(left_out.exit_code, 1) << left_out.output;
  EXPECT_TRUE(says(left_out.output, "Lost: request"));
}

TEST_F(ComposeWorkers, a_job_that_resets_the_data_under_load_is_named) {
  const Result result = run_shop(
      std::string(steady_worker) +
      "  seed: {<<: *shop, command: sh -c 'until test -e /data/done/25; do sleep 0.1; done; "
      "rm /data/done/1*'}\n");
  EXPECT_EQ(result.exit_code, 2) << result.output;
  EXPECT_TRUE(says(result.output, "The load began before a job had finished: seed"));
}

TEST_F(ComposeWorkers, a_job_that_ends_during_the_faults_is_named) {
  const Result result = run_shop(
      std::string(steady_worker) +
          "  seed: {<<: *shop, command: sh -c 'until test -e /data/done/51; do sleep 0.1; done'}\n",
      {"--faults", "pause", "--set", "nemesis.pause.targets=[\"worker\"]"});
  EXPECT_TRUE(says(stored("run.json"), "add `jobs: [seed]`")) << result.output;
}

TEST_F(ComposeWorkers, sidecars_get_their_settings_and_keep_what_a_job_wrote) {
  const Result result = run_shop(R"(  init:
    image: shop:1
    extra_hosts: ["vault:10.1.2.3"]
    volumes: ["settings:/all"]
    command: sh -ec 'mkdir -p /all/one; grep vault /etc/hosts >/all/one/address'
  shell: {image: "shop:1", command: sh, stdin_open: true}
  sidecar:
    image: shop:1
    command: /start
    configs: [{source: start, target: /start, mode: 0755}]
    volumes: [{type: volume, source: settings, target: /one, volume: {subpath: one}}]
    healthcheck: {test: exit 1, interval: 1s}
    depends_on: {init: {condition: service_completed_successfully}}
)" + std::string(steady_worker) + R"(configs:
  start: {content: "#!/bin/sh\ngrep vault /one/address && exec sleep 1000\n"}
)",
                                 {"--faults", "power", "--set",
                                  "nemesis.power.targets=[\"sidecar\"]"});
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_TRUE(says(stored("run.json"), "sidecar is unhealthy, but no service waits for it"));
  EXPECT_TRUE(says(stored("nodes/sidecar/log.txt"), "10.1.2.3"));
  EXPECT_EQ(result.output.find("exited"), std::string::npos) << result.output;
}

}  // namespace
}  // namespace faultrig::docker
