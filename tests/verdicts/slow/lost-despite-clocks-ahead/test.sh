# shellcheck shell=bash
# A job that does not come back when the clocks are set ahead is lost.
# shellcheck source=/dev/null
. applications/functions.sh
long_lease 1 drops-a-job
expect_output 'sets the clocks ahead.*INVALID: delivery'
