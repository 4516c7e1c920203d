// What clients may assume of nodes that are killed, or that do not listen.
#include <gtest/gtest.h>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

// Only n1 listens. The first request gets two digits of its ID, and then waits for a kill.
constexpr const char* stalling_server = R"(
import os, sys, time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"12")
        if not os.path.exists("stalled"):
            open("stalled", "w").close()
            print("stalling", flush=True)
            time.sleep(3600)
        self.wfile.write(b"%d" % time.monotonic_ns())

server = ThreadingHTTPServer(("", 7000), Handler) if sys.argv[1] == "n1" else None
print("started", flush=True)
server.serve_forever() if server else time.sleep(3600)
)";

TEST(NodeLifetimes, a_node_need_not_listen_and_a_kill_does_not_shorten_a_value) {
  const ScratchFolder folder;
  if (run({"python3", "-c", ""}, folder.path()).exit_code != 0) GTEST_SKIP() << "no python3";
  folder.write("server.py", stalling_server);
  folder.write("target.toml", R"(
name = "stalling"
workloads = ["unique_ids"]
nodes = 2
node.command = ["python3", "{manifest}/server.py", "{node}"]
ready = { tcp = false, log = "started", within = "120s" }
events.stall = "stalling"
client = { protocol = "http", generate = "GET /" }
)");
  folder.write("plan.toml", R"(
[run]
target = "./target.toml"
clients = 1
rate = 20
timeout_ms = 120000
duration_ms = 120000
[nemesis]
script = [
  { at_ms = 1, wait = "stall", timeout_ms = 100000 },
  { at_ms = 1, fault = "kill-one", targets = ["n1"], for_ms = 10 },
  { at_ms = 20, wait = "success", timeout_ms = 100000 },
]
)");
  const Result result = faultrig({"run", "--plan", "./plan.toml"}, folder.path());
  EXPECT_TRUE(result.exit_code == 0 || result.exit_code == 2) << result.output;
  const std::string history = read_file(folder.path() / "runs/latest/history.jsonl");
  EXPECT_NE(history.find("the server stopped during a response"), std::string::npos)
      << result.output;
  EXPECT_EQ(result.output.find("not fully connected"), std::string::npos) << result.output;
}

}  // namespace
}  // namespace faultrig::end_to_end
