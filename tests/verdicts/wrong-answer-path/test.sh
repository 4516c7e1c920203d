# shellcheck shell=bash
# An empty list can be read with any path, so that does not show that the path is right.
# shellcheck source=/dev/null
. applications/functions.sh
orders 3 correct --set 'client.answer=orders.*.ids'
expect_output 'etup error.*expected field'
