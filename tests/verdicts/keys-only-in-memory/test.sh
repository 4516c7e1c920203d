# shellcheck shell=bash
# The API forgets its idempotency keys in a restart.
# shellcheck source=/dev/null
. applications/functions.sh
kill_api_at 1000
expect_exit 1 faultrig run --plan plan.toml --set target.mode=keys-in-memory
expect_output 'took effect twice'
expect_exit 0 faultrig run --plan plan.toml
