# shellcheck shell=bash
# A fake that keeps its data in memory is spared. It runs in a directory of its own.
# shellcheck source=/dev/null
. applications/functions.sh
cat >target.toml <<'END'
name = "spared"
workloads = ["delivery"]
client = { protocol = "http", add = "POST /orders/{element}", read = "GET /orders", answer = "orders.*.id" }
services.idle.command = ["sleep", "infinity"]

[services.fake]
command = ["python3", "-B", "orders.py", "orders-in-memory"]
directory = "applications"
port = 8080
faults = false
END
expect_exit 0 faultrig run ./target.toml --faults kill-all --duration 3s --rate 20 --seed 1
expect_exit 254 faultrig run ./target.toml --faults kill --set 'nemesis.kill.targets=["fake"]'
expect_output 'spared from faults'
# Its links may be cut, and a control run repeats that from a script.
cat >cut.toml <<'END'
run = { target = "./target.toml", duration_ms = 2000, rate = 20 }
[[nemesis.script]]
at_ms = 500
for_ms = 500
fault = "partition-cut"
links = ["c1 -> fake", "c2 -> fake"]
targets = ["fake"]
END
expect_exit 0 faultrig run --plan cut.toml --seed 1
sed -i 's/"applications"/"missing"/' target.toml
expect_exit 254 faultrig run ./target.toml
expect_output 'is not a directory'
