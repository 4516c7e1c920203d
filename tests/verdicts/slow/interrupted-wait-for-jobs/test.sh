# shellcheck shell=bash
# Ctrl-C during the wait for a leased job does not make that job lost.
# shellcheck source=/dev/null
. applications/functions.sh
faultrig() { timeout --preserve-status --signal INT 95 faultrig "$@"; }
long_lease 130 interrupted-before-effect
expect_output 'was stopped before it had ruled out a long lease'
