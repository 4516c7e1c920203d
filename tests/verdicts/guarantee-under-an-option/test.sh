# shellcheck shell=bash
# Strict quorums are checked for linearizability. A search of sloppy ones has nothing to check, and stops.
expect_exit 1 faultrig run dynamo --bug dynamo-r-plus-w-le-n
expect_output 'INVALID: linearizable'
expect_exit 2 faultrig run dynamo -w register --set workload.cas_weight=0 --search --budget 5m
expect_output 'UNKNOWN 1 run: .*the search stopped'
# Quorums of all nodes do not promise progress, and no built-in workload can read siblings.
expect_exit 0 faultrig run dynamo --nodes 3 --set target.w=3 --faults none --duration 1s
expect_no_output 'progress'
expect_exit 254 faultrig run dynamo --set target.conflict=siblings
expect_output 'cannot read sets or siblings'
expect_exit 0 faultrig run bank_2pc --faults none --duration 1s
expect_output 'checks linearizable, bank'
