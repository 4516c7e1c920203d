# shellcheck shell=bash
# What an isolated primary serves is not the progress of the majority.
require python3
sed -i 's/^recovery.within.*/progress.within = "6s"/' target.toml
printf '%s\n' 'run = { target = "./target.toml", duration_ms = 13000, rate = 20, seed = 1, timeout_ms = 1500 }' \
  'nemesis.script = [{ at_ms = 1000, fault = "partition-one", for_ms = 12000, targets = ["n1"] }]' >plan.toml
expect_exit 1 faultrig run --plan plan.toml
expect_output 'INVALID: progress .* n2 and n3 were running'
