# shellcheck shell=bash
# A later stage that is still empty when the final reads end has not drained yet.
run=(faultrig run ./target.toml --faults none --duration 2s --rate 40 --settle 15s)
expect_exit 0 "${run[@]}"
sed -i "s/'9 s'/'1 day'/" schema.sql
expect_exit 1 "${run[@]}"
expect_output 'outbox_drains. still returned'
