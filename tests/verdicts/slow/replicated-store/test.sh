# shellcheck shell=bash
# A replicated store must accept an update after healing, even if its reads work.
require python3
expect_exit 0 faultrig run --plan plan.toml
expect_exit 1 faultrig run --plan plan.toml --set target.mode=read-only-after-restart
expect_output 'INVALID: recovery .* served updates earlier, but served none'
# If all nodes served updates, all must do so again.
expect_exit 1 faultrig run --plan plan.toml --set target.mode=breaker-stays-open --settle 1s
expect_output 'INVALID: recovery n[23] had served before the faults.*the circuit is open'
