# shellcheck shell=bash
# A read may repeat its rows, as a join does, or show only the recent ones.
require python3
list=(./target.toml -w exactly_once --set 'client.read=GET /rows' --set 'client.done=[409]')
expect_exit 1 faultrig try "${list[@]}" --set target.mode=joins
expect_output 'was sent once, but the read shows it 2 times'
expect_exit 2 faultrig run "${list[@]}" --faults none --duration 3s --rate 60 --seed 1 --set target.mode=window \
  --set workload.within_ms=4000 --set workload.retries=0
expect_output 'Rows kept leaving the list'
# The first row expires shortly before the deadline.
expect_exit 2 faultrig run "${list[@]}" --faults none --duration 3500ms --rate 60 --seed 1 --set target.mode=window \
  --set workload.within_ms=1000 --set workload.retries=0
expect_output 'Rows kept leaving the list'
