# shellcheck shell=bash
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 6s --rate 50 --set "target.mode=$2" --rules "$3"; }

# An event that is still in a buffer is neither missing nor late.
for rule in 'ended: after begun with the same id' 'asked: then begun within 100ms with the same id'; do
  run 0 correct "$rule"
  expect_exit 0 faultrig check runs/latest --rules "$rule"
  run 1 skips "$rule"
  expect_exit 1 faultrig check runs/latest --rules "$rule"
  run 2 buffered "$rule"
  expect_output 'the log of n1 arrived in blocks'
  expect_exit 2 faultrig check runs/latest --rules "$rule"
done
expect_exit 2 faultrig check runs/latest --rules 'unheard: never'
run 2 buffered 'begun: then ended within 100ms with the same id'

run 0 silent 'begun: never'
expect_output 'had nothing to check, since no node logged a line'
run 2 correct 'panicked: never'
expect_output 'no node is given .trace.'

# Python's own buffer does not hide a forbidden line.
unset PYTHONUNBUFFERED
run 1 prints 'corrupt: never'
