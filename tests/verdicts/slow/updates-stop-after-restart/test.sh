# shellcheck shell=bash
# Writes and deletions must work again after healing.
require python3
sed -i 's/^workloads = .*/workloads = ["delete"]/' target.toml
echo 'delete = "PUT /{key}/none"' >>target.toml
expect_exit 0 faultrig run --plan plan.toml --rate 160 --set workload.quiet_ms=100
expect_exit 1 faultrig run --plan plan.toml --rate 160 --set workload.quiet_ms=100 --set target.mode=closed-after-restart
expect_output 'INVALID: recovery'
