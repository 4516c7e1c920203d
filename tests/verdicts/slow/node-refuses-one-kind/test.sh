# shellcheck shell=bash
# After its restart, a replica must serve both reads and updates again.
require python3
expect_exit 1 faultrig run --plan plan.toml --set target.mode=refuses-read
expect_output 'INVALID: recovery n3 .* served none of [0-9]+ reads'
sed -i '/^workload.readers/d' target.toml
expect_exit 1 faultrig run --plan plan.toml -w set --set target.mode=refuses-add
expect_output 'INVALID: recovery n3 had served updates earlier'
