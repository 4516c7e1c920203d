# shellcheck shell=bash
# Services that exit, on purpose or by a mistake, and replicas that only partly work.
require python3
run() {  # run EXIT_CODE MODE [a line for the sidecar's table]
  { cat base.toml; echo "${3:-}"; } >target.toml
  expect_exit "$1" faultrig run --plan plan.toml --settle 3s --set "target.mode=$2"
}
run 0 recycles 'port = 8080'
run 2 resets 'restart = false'
expect_output 'before a job had finished'
run 2 unset
expect_output 'check its .environment.'
run 2 unset-later
expect_output 'check its .environment.'
run 1 poisoned
expect_output 'a control run with only the kills of sidecar.*sidecar crashed: ValueError'
run 2 standby
expect_output 'no work is missing'
run 2 one-broken
expect_output 'update ever succeeded on api-2'
# A sidecar that is between two runs does not end the wait for updates.
run 1 wedged
expect_output 'write queue is full'
run 1 reads-hang
expect_output 'api-1 had served before'
run 1 dies-again
expect_output 'api-1 does not stay up'

cat >target.toml <<'END'
name = "temporary"
workloads = ["set"]
nodes = 1
recovery.within = "3s"
setup.command = ["mkdir", "/tmp/pids"]
node.command = ["sh", "-c", "touch /tmp/pids/pid && exec python3 '{manifest}/node.py' store plain ''"]
node.port = 8080
client = { protocol = "http", add = "POST / {element}", read = "GET /" }
END
sed -i '/sidecar/d; s/api-1/n1/' plan.toml
expect_exit 2 faultrig run --plan plan.toml --settle 3s
expect_output 'emptied at every start'

# The empty file in {data} is not the database. This store is in memory, so its control run fails too.
sed -i '/^setup/d; s|touch /tmp/pids/pid|touch booted \&\& echo rows >/tmp/app.db|' target.toml
expect_exit 1 faultrig run --plan plan.toml --settle 3s
expect_output 'control run in which /tmp/app.db survives restarts also showed'

# A log in /tmp may be the store's, unless it reads like a server's messages.
sed -i 's|touch booted .. ||; s|/tmp/app.db|/tmp/orders.log|' target.toml
expect_exit 1 faultrig run --plan plan.toml --settle 3s
expect_output 'control run in which /tmp/orders.log survives restarts also showed'
sed -i 's|echo rows|date +%T|' target.toml
expect_exit 1 faultrig run --plan plan.toml --settle 3s
expect_no_output 'survives restarts'
