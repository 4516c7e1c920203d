# shellcheck shell=bash
# `try` proposes a pattern for [catch_up] only if the position moves with the writes.
expect_exit 0 faultrig try ./target.toml
expect_no_output '\[catch_up\]'
sed -i 's/^list_store.run()/list_store.run(log_position)/' node.py
expect_exit 0 faultrig try ./target.toml
expect_output '\[catch_up\]'
