# shellcheck shell=bash
# A response such as {"ok": false} does not acknowledge the request.
# shellcheck source=/dev/null
. applications/functions.sh
orders 0 error-envelope -w delivery --set workload.within_ms=1000
