# shellcheck shell=bash
# A worker that never resumes after a restart is not waiting for a lease.
# shellcheck source=/dev/null
. applications/functions.sh
restarted_worker 1 works-until-restarted
expect_output 'processing had stopped'
