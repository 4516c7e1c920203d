// The manifest's bootstrap step, and what is shown when it or a readiness command fails.
#include <gtest/gtest.h>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

// An echo server that refuses requests until the file `formed` exists next to it.
// n2 starts late. With a second argument, every node claims to lead term 1.
constexpr const char* bootstrap_server = R"(
import json, os, socketserver, sys, time
node, here = sys.argv[1], os.path.dirname(__file__)
if node == "n2":
    time.sleep(0.5)
    open(here + "/n2-started", "w")
if len(sys.argv) > 2:
    print("became leader at term 1", flush=True)
class Echo(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            request = json.loads(line)
            body = {"type": "echo_ok", "echo": request["body"].get("echo")}
            if not os.path.exists(here + "/formed"):
                body = {"type": "error", "code": 11}
            body["in_reply_to"] = request["body"]["msg_id"]
            reply = {"src": node, "dest": request["src"], "body": body}
            self.wfile.write(json.dumps(reply).encode() + b"\n")
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("", 7000), Echo).serve_forever()
)";

class Bootstrap : public testing::Test {
 protected:
  Result run_with(const std::string& keys, const std::vector<std::string>& flags,
                  const std::string& argument = "") const {
    scratch_.write("server.py", bootstrap_server);
    scratch_.write("target.toml",
                   "name = 'b'\nworkloads = ['echo']\nnodes = 2\nnode.command = ['python3', "
                   "'{manifest}/server.py', '{node}'" +
                       argument + "]\n" + keys);
    std::vector<std::string> command = {"run", "./target.toml", "--rate", "50", "--clients", "2"};
    command.insert(command.end(), flags.begin(), flags.end());
    return faultrig(command, scratch_.path());
  }

  ScratchFolder scratch_;
};

TEST_F(Bootstrap, runs_once_after_all_nodes_listen_and_not_after_a_restart) {
  const Result result = run_with(
      "bootstrap.command = ['sh', '-c', 'cd {manifest}; ls n2-started >>formed; echo {node} "
      ">>formed']",
      {"--faults", "kill-all", "--duration", "4s", "--set", "nemesis.interval_ms=1000", "--set",
       "nemesis.duration_ms=200"});
  EXPECT_TRUE(result.exit_code == 0 || result.exit_code == 2) << result.output;
  EXPECT_NE(result.output.find("kill-all"), std::string::npos) << result.output;
  EXPECT_EQ(read_file(scratch_.path() / "formed"), "n2-started\nn1\n");
}

TEST_F(Bootstrap, that_keeps_failing_is_a_setup_error_with_its_output) {
  const Result result = run_with(
      "bootstrap.command = ['sh', '-c', 'echo no; echo quorum >&2; exit 7']", {"--ready", "5s"});
  EXPECT_EQ(result.exit_code, 3) << result.output;
  EXPECT_NE(result.output.find("bootstrap.command failed (exit 7): no | quorum"), std::string::npos)
      << result.output;
}

TEST_F(Bootstrap, a_failing_readiness_command_shows_its_output_and_is_no_event) {
  const Result result = run_with(
      "ready.command = ['sh', '-c', 'echo still syncing; exit 1']\n"
      "rules = ['syncing: never']\nevents.syncing = 'still syncing'",
      {"--ready", "5s"});
  EXPECT_EQ(result.exit_code, 3) << result.output;
  EXPECT_NE(result.output.find("ready.command failed (exit 1): still syncing"), std::string::npos)
      << result.output;
}

TEST_F(Bootstrap, two_leaders_get_a_plain_headline_and_both_events_in_the_chart) {
  scratch_.write("formed", "");
  const Result result = run_with(
      "rules = ['became_leader: one node per term']\n"
      "events.became_leader = 'became leader at term (?<term>\\d+)'",
      {"--faults", "none", "--duration", "1s"}, ", 'lead'");
  EXPECT_EQ(result.exit_code, 1) << result.output;
  EXPECT_NE(result.output.find("\nTwo leaders in term 1: n"), std::string::npos) << result.output;
  EXPECT_NE(result.output.find("likely cause"), std::string::npos) << result.output;
  const std::string page = read_file(scratch_.path() / "runs/latest/report.html");
  for (const std::string node : {"n1", "n2"}) {
    EXPECT_NE(page.find(">" + node + " logs became_leader with term 1<"), std::string::npos);
  }
}

}  // namespace
}  // namespace faultrig::end_to_end
