# shellcheck shell=bash
# A misspelled path is a setup error, even in a run that is too short to wait for it.
# shellcheck source=/dev/null
. applications/functions.sh
orders 3 correct --set 'client.add=POST /misspelled/{element}' --settle 2s \
  --set workload.within_ms=1000
expect_output 'POST /misspelled.*status 404'
