# shellcheck shell=bash
# A read that is always rejected is a setup error, and no fault is injected.
# shellcheck source=/dev/null
. applications/functions.sh
expect_exit 3 faultrig run ./applications/orders.toml --rate 20 --faults kill-one \
  --set 'client.read=GET /broken'
expect_output 'etup error.*GET /broken.*status 500'
expect_output 'faults none'
