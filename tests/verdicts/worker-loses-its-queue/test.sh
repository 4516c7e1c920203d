# shellcheck shell=bash
# A worker may die of a lost connection, since it is restarted. It may not die of a bug.
require python3
printf '%s\n' 'run = { target = "./applications/jobs.toml", duration_ms = 4000, rate = 10, seed = 1 }' \
  'nemesis.script = [{ at_ms = 1500, fault = "kill-one", for_ms = 500, targets = ["broker"] }]' >plan.toml
expect_exit 0 faultrig run --plan plan.toml --set target.mode=dies-when-disconnected
expect_exit 1 faultrig run --plan plan.toml --set target.mode=mishandles-errors
expect_output 'INVALID: crashes .*AttributeError'
