# shellcheck shell=bash
# A backup that sends its clients to the isolated primary has not said that a lock is taken.
require python3
sed -i 's/^nodes = 3/&\nprogress.within = "6s"/' target.toml
printf '%s\n' 'run = { target = "./target.toml", workload = "lock", duration_ms = 13000, rate = 40, seed = 1 }' \
  'nemesis.script = [{ at_ms = 1000, fault = "partition-one", for_ms = 12000, targets = ["n1"] }]' >plan.toml
expect_exit 1 faultrig run --plan plan.toml
expect_output 'INVALID: progress .* n2 and n3 were running'
expect_exit 1 faultrig run --plan plan.toml --set target.mode=conflict
expect_output 'INVALID: progress'
# Nor do the backups' refusals hide that the primary's responses cannot be read.
expect_exit 3 faultrig run ./target.toml -w lock --duration 10s --seed 1 --set client.acquire_answer=fence
expect_output 'expected field .fence'
