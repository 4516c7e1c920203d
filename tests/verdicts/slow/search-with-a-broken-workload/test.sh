# shellcheck shell=bash
# The valid runs of one workload do not make up for another that never works.
require python3
expect_exit 2 faultrig run ./target.toml --search --budget 90s --faults pause
expect_output 'workload unique_ids has a setup error'
