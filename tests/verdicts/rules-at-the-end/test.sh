# shellcheck shell=bash
# A run waits for open deadlines, and what faultrig's own shutdown causes breaks no rule.
require python3
rules='lost: never; asked: then done within 4s with the same id'
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 1s --rate 20 --rules "$rules" --set "target.mode=$2"; }
run 0 correct
expect_exit 0 faultrig check runs/latest --rules "$rules"
run 1 skips
expect_output 'no .done. within'
