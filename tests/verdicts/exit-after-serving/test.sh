# shellcheck shell=bash disable=SC2016
# A node that has served clients is not starting, and a later restart does not explain its exit.
require python3
printf '%s\n' 'run = { duration_ms = 4000, rate = 30, clients = 2 }' \
  'nemesis.script = [{ at_ms = 1500, fault = "kill-one", for_ms = 100 }]' >plan.toml
expect_exit 2 faultrig run ./target.toml --plan plan.toml --seed 1 --set target.mode=2,1
expect_output 'n1 exited unexpectedly .* without a crash report'
expect_exit 2 faultrig run ./target.toml --plan plan.toml --seed 1 --set target.mode=1,0
expect_output 'n1 exited unexpectedly .* without a crash report'
# A pipe hides the status of a crash.
sed 's/^node.command = .*/node.command = ["sh", "-c", "python3 $0 $1 2>\&1 | cat", "{manifest}\/node.py", "{mode}"]/' \
  target.toml >piped.toml
expect_exit 1 faultrig run ./piped.toml --plan plan.toml --seed 1 --set target.mode=2,segv
expect_output 'n1 crashed'
