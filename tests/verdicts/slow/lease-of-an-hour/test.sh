# shellcheck shell=bash
# A job that comes back when the clocks are set ahead was only leased.
# shellcheck source=/dev/null
. applications/functions.sh
long_lease 2 interrupted-before-effect
expect_output 'seems to have a long lease'
