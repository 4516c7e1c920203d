// A manifest with services: an API that stores each order in a second service.
#include <gtest/gtest.h>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

// The API exits unless the store listens at its start, and retries a write that fails.
constexpr const char* order_services = R"(
import json, sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.request import urlopen
store, is_idempotent, orders = sys.argv[1], sys.argv[2] == "true", []
class Service(BaseHTTPRequestHandler):
    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        while body and store:
            try:
                urlopen(store, body, timeout=0.2).read()
                break
            except Exception:
                pass
        if body:
            orders.append(json.loads(body))
        stored = set(orders) if is_idempotent else orders
        content = json.dumps([f"order-{n}" for n in stored]).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)
    do_POST = do_GET
if store:
    urlopen(store).read()
ThreadingHTTPServer(("", 8000 if store else 9000), Service).serve_forever()
)";

Result run_order_services(const std::string& store_keys, const std::string& is_idempotent) {
  const ScratchFolder scratch;
  scratch.write("orders.py", order_services);
  scratch.write("target.toml", R"(name = "orders"
workloads = ["exactly_once"]
options.idempotent = false
client = { protocol = "http", add = "POST / {element}", read = "store: GET /" }
[services.api]
command = ["python3", "{manifest}/orders.py", "{store.url}", "false"]
port = 8000
replicas = 2
depends_on = ["store"]
[services.idle]
command = ["sleep", "infinity"]
[services.store]
command = ["python3", "{manifest}/orders.py", "", "{idempotent}"]
port = 9000
)" + store_keys);
  return faultrig({"run", "./target.toml", "--duration", "3s", "--seed", "1", "--faults",
                   "link-lost-reply", "--set", R"(nemesis.link.links=["api -> store"])", "--set",
                   "target.idempotent=" + is_idempotent},
                  scratch.path());
}

TEST(Services, a_lost_reply_makes_a_retry_count_twice) {
  const Result result = run_order_services("", "false");
  EXPECT_EQ(result.exit_code, 1) << result.output;
  EXPECT_NE(result.output.find("store answered a request of api-"), std::string::npos);
  EXPECT_NE(result.output.find("idle and store"), std::string::npos) << result.output;
}

TEST(Services, an_idempotent_store_is_valid) {
  const Result result = run_order_services("", "true");
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

TEST(Services, may_fail_to_start_while_a_dependency_is_down) {
  const ScratchFolder scratch;
  scratch.write("orders.py", order_services);
  scratch.write("target.toml", R"(name = "orders"
workloads = ["exactly_once"]
client = { protocol = "http", add = "POST / {element}", read = "store: GET /" }
[services.api]
command = ["python3", "{manifest}/orders.py", "{store.url}", "false"]
port = 8000
depends_on = ["store"]
[services.store]
command = ["python3", "{manifest}/orders.py", "", "true"]
port = 9000
)");
  scratch.write("plan.toml", R"([run]
target = "./target.toml"
duration_ms = 4000
[[nemesis.script]]
at_ms = 500
fault = "link-reset"
for_ms = 3000
[[nemesis.script]]
at_ms = 600
fault = "kill-one"
targets = ["api"]
for_ms = 100
)");
  const Result result = faultrig({"run", "--plan", "plan.toml"}, scratch.path());
  EXPECT_TRUE(result.exit_code == 0 || result.exit_code == 2) << result.output;
  EXPECT_NE(read_file(scratch.path() / "runs/latest/nodes/api/log.txt").find("URLError"),
            std::string::npos);
}

// The setup of the second replica fails unless the first one listens.
TEST(Services, the_first_replica_sets_up_an_sql_database_alone) {
  const ScratchFolder scratch;
  scratch.write("orders.py", order_services);
  scratch.write("target.toml", R"(name = "orders"
workloads = ["exactly_once"]
client = { protocol = "http", add = "POST / {element}", read = "GET /" }
[services.db]
command = ["sleep", "infinity"]
client.protocol = "postgres"
[services.api]
command = ["python3", "{manifest}/orders.py", "", "true"]
setup.command = ["bash", "-c", "[ {id} = 1 ] || : < /dev/tcp/{api.address}/9000"]
port = 9000
replicas = 2
depends_on = ["db"]
)");
  const Result result = faultrig({"try", "./target.toml"}, scratch.path());
  EXPECT_EQ(result.output.find("cannot set up"), std::string::npos) << result.output;
  EXPECT_NE(result.output.find("add on api-"), std::string::npos) << result.output;
}

TEST(Services, a_dependency_that_never_becomes_ready_is_named) {
  const Result result = run_order_services("ready = { log = 'never', within = '3s' }", "true");
  EXPECT_EQ(result.exit_code, 3) << result.output;
  EXPECT_NE(result.output.find("nodes/store/log.txt"), std::string::npos) << result.output;
}

}  // namespace
}  // namespace faultrig::end_to_end
