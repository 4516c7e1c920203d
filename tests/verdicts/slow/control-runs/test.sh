# shellcheck shell=bash
# Fast clocks do not reach times(2). A crash that comes from that is unconfirmed, and a real bug is confirmed.
fast=(./target.toml --duration 6s --rate 20 --set local.speed=5)
expect_exit 2 faultrig run "${fast[@]}" --faults none --set target.mode=compares --junit out.xml
expect_output 'UNKNOWN.*unconfirmed'
expect_no_output INVALID
grep -q '"validity": *"unknown"' runs/latest/verdict.json
grep -q unconfirmed out.xml
[ -e runs/latest/controls/latest/verdict.json ]
expect_exit 2 faultrig check runs/latest

# The same if it takes a fault to get there.
printf '[[nemesis.script]]\nat_ms = 1000\nfault = "kill-one"\nfor_ms = 200\n' >kill.toml
expect_exit 2 faultrig run "${fast[@]}" --plan kill.toml --set target.mode=compares-after-restart
expect_output 'unconfirmed'

expect_exit 1 faultrig run "${fast[@]}" --faults none --set target.mode=wrong
expect_output 'recurred without fast clocks'

# What a control run finds counts too.
expect_exit 1 faultrig run "${fast[@]}" --faults none --set target.mode=wrong-later --junit out.xml
expect_output 'unconfirmed.*a control run found an anomaly.*INVALID: linearizable'
grep -q '<failure' out.xml

expect_exit 2 faultrig run "${fast[@]}" --faults none --set target.mode=compares --attempts 2 --threads 2
expect_output '0 invalid, 2 unknown unconfirmed crashes'

expect_exit 2 faultrig run "${fast[@]}" --faults none --set target.mode=compares --search --seeds 1..1 --runs 'runs#2' \
  --html page.html
expect_output '1 unconfirmed.*Unconfirmed: crashes'
grep -q "href='./runs%232/" page.html
