# shellcheck shell=bash
# A worker that exits before it has done any work is a setup error.
# shellcheck source=/dev/null
. applications/functions.sh
expect_exit 3 faultrig run ./applications/jobs.toml --rate 10 --set target.mode=misconfigured
expect_output 'etup error: worker .*no module named tasks'
