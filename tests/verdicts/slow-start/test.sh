# shellcheck shell=bash
# An application that rejects everything while it starts has no mistake in its setup.
# shellcheck source=/dev/null
. applications/functions.sh
orders 0 slow-start --duration 9s --set workload.within_ms=1000
