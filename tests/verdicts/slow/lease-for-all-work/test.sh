# shellcheck shell=bash
# A worker that waits for its predecessor's lease has not stalled.
# shellcheck source=/dev/null
. applications/functions.sh
restarted_worker 2 singleton
expect_output 'a lease that was not released'
