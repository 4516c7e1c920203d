# shellcheck shell=bash
# The words of an exception neither make a worker's exit a crash nor excuse it. A control run does.
require python3
printf '%s\n' 'run = { target = "./applications/jobs.toml", duration_ms = 5000, rate = 10, seed = 1 }' \
  'nemesis.script = [{ at_ms = 1000, fault = "kill-one", for_ms = 500, targets = ["broker"] }]' >plan.toml
expect_exit 1 faultrig run --plan plan.toml --set target.mode=fails-once
expect_output 'worker exited during the faults, and a control run without faults showed .crashes'
expect_output 'worker crashed: RuntimeError: the connection fee'
expect_exit 2 faultrig run --plan plan.toml --set target.mode=fails-once-quietly
expect_output 'a control run without faults was unknown: node worker exited unexpectedly'
expect_exit 2 faultrig run --plan plan.toml --set target.mode=dies-in-its-own-words
expect_output 'nothing more to do.*crashes.allow_patterns'
expect_exit 0 faultrig run --plan plan.toml --set target.mode=dies-when-disconnected
expect_output 'a service exited during the faults, so next is a control run without faults'
expect_exit 0 faultrig run --plan plan.toml --set target.mode=correct
expect_no_output 'control run'

# The control run does not depend on the clients' server using the worker's dependency.
sed '0,/^depends_on/{/^depends_on/d}; s/^workloads.*/&\nask = ["api"]/' applications/jobs.toml >applications/apart.toml
sed -i s/jobs.toml/apart.toml/ plan.toml
expect_exit 1 faultrig run --plan plan.toml --set target.mode=fails-once
expect_output 'a control run without faults showed .crashes'
