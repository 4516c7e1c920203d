# shellcheck shell=bash
# A service that has served a client since its restart is no longer starting.
expect_exit 1 faultrig run ./target.toml --plan plan.toml --seed 1
expect_output 'api crashed: ValueError'
