# shellcheck shell=bash
# A worker that takes a lock for each round has not stalled if it never learns that it got the lock.
require python3
cat >plan.toml <<END
run = { target = "./applications/jobs.toml", duration_ms = 8000, rate = 10, seed = 1 }
target.mode = "takes-a-lock"
workload.whole_reads = true
[[nemesis.script]]
at_ms = 3000
fault = "link-slow"
for_ms = 3000
links = ["worker -> broker"]
delay_ms = 300
[[nemesis.script]]
at_ms = 3100
fault = "link-lost-reply"
for_ms = 3000
links = ["worker -> broker"]
END
expect_exit 2 faultrig run --plan plan.toml
expect_output 'a lease that was not released'
