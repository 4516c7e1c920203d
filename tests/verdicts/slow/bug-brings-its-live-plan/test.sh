# shellcheck shell=bash
# A planted bug shows without other flags, and a run that misses it says how to see it.
expect_exit 1 faultrig run dynamo --bug dynamo-lww-clock-skew
expect_output 'INVALID: durability A lost write.*its clock was 10 min ahead'
expect_exit 0 faultrig run dynamo --bug dynamo-lww-clock-skew --faults none --duration 1s
expect_output 'The planted bug did not show up. .faultrig run dynamo --bug dynamo-lww-clock-skew. usually'
expect_no_output 'attempt 2'
# Another workload keeps the plan's faults.
faultrig run dynamo --bug dynamo-lww-clock-skew -w delete --duration 2500ms --attempts 1 >output.txt 2>&1 || true
expect_output '1 clock-jump'
# Writes that only one node loses are not hidden by those of the others.
expect_exit 1 faultrig run dynamo --bug dynamo-lww-clock-skew@n2
expect_output 'INVALID: durability'
