# shellcheck shell=bash
# The explanation names the release that freed the lock, and does not blame an earlier restart.
require python3
expect_exit 1 faultrig run --plan plan.toml --seed 1
expect_exit 0 cat runs/latest/story.txt
expect_output "must not free another client's lock"
expect_no_output 'A restart loses locks'
