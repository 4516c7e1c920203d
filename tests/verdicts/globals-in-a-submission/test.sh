# shellcheck shell=bash
# A program with global variables is checked as if each start of a node were a new process.
require python3
for jobs in 1 2; do
  expect_exit 0 faultrig grade counter work --item works --seeds 1..6 --jobs "$jobs" --rerun
  expect_output ' 20 of 20 points'
done

# Its counts do not survive a kill, and the printed command shows that too.
expect_exit 0 faultrig grade counter work --item kill --seeds 1..6
expect_output ' 0 of 15 points'
expect_output 'faultrig grade counter \. --item kill --seed 1$'
expect_exit 1 faultrig grade counter work --item kill --seed 1
expect_output 'INVALID: counter'

# The same holds outside a lab.
expect_exit 0 faultrig init python own
cp work/counter.py own/register.py
expect_exit 0 faultrig run own --workload counter --faults none --seeds 1..6
expect_exit 1 faultrig run own --workload counter --faults kill --seeds 1..6
