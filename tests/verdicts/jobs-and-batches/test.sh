# shellcheck shell=bash
# shellcheck source=/dev/null
. applications/functions.sh

# A worker that exits with a status of its own after each batch has started well enough.
sed -i '1a recovery.within = "2s"' applications/jobs.toml
job_queue 2 exits-after-a-second --duration 6s
expect_output 'crashes.allow_status'

# The API needs the migration to have finished.
expect_exit 0 faultrig run ./migration.toml --faults none --duration 1s --rate 20 --seed 1
