# shellcheck shell=bash
# Without final reads, what a backup has not copied yet is not known to be lost.
require python3
printf '%s\n' 'run = { target = "./target.toml", workload = "set", duration_ms = 3000, rate = 60, seed = 1 }' \
  'workload.final_reads = false' 'client = { read = "GET /items", add = "POST /items {element}" }' \
  'nemesis.script = [{ at_ms = 1000, fault = "pause-one", for_ms = 4000, targets = ["n1"] }]' >plan.toml
expect_exit 2 faultrig run --plan plan.toml --set target.mode=slow
expect_output 'may only be late; remove .final_reads = false'
