# shellcheck shell=bash
# Reads satisfy `progress.within`, but the run says if nothing else worked.
require python3
printf '%s\n' 'run = { target = "./target.toml", duration_ms = 12000, rate = 20, seed = 1, timeout_ms = 1500 }' \
  'nemesis.script = [{ at_ms = 1000, fault = "partition-one", for_ms = 10000, targets = ["n1"] }]' >plan.toml
expect_exit 0 faultrig run --plan plan.toml
expect_output 'a healthy majority served only reads for'
