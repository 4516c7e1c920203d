# shellcheck shell=bash
# A set is complete long before an interrupted job runs again.
require python3
sed -i 's/^workloads = .*/workloads = ["set"]/' applications/jobs.toml
cat >plan.toml <<END
run = { target = "./applications/jobs.toml", duration_ms = 3000, rate = 20, seed = 1 }
target.lease = 10
workload.within_ms = 12000
nemesis.script = [{ at_ms = 1500, fault = "pause-one", for_ms = 300, targets = ["worker"] }]
END
expect_exit 1 faultrig run --plan plan.toml --set target.mode=interrupted-after-effect
expect_output 'shows element [0-9]+ twice'
expect_exit 0 faultrig run --plan plan.toml
expect_output 'watched for late duplicates for 1[2-9]'
