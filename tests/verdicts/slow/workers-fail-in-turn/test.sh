# shellcheck shell=bash
# The wait for restarts ends, although one of the workers has always only just started.
require python3
printf '%s\n' 'run = { target = "./target.toml", duration_ms = 6000, rate = 20, seed = 1 }' \
  'nemesis.script = [{ at_ms = 500, fault = "pause-one", for_ms = 500, targets = ["api"] }]' >plan.toml
expect_exit 2 faultrig run --plan plan.toml
expect_output 'kept ending with exit 1 after healing'
