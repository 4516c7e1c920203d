# shellcheck shell=bash
# A program without a manifest is not valid if one of its nodes was not checked.
require python3
run() { expect_exit "$1" faultrig run "$(command -v python3)" node.py "$2" -w broadcast --seed 1 "${@:3}"; }
short=(--duration 2s --settle 3s --nodes 3)
run 0 none "${short[@]}"
run 2 text "${short[@]}"
run 0 null-if-empty "${short[@]}" --availability total
run 2 error "${short[@]}"
expect_output 'n2 could not be read after healing'
run 1 skipped --duration 2s --settle 3s --nodes 12
run 0 skipped "${short[@]}" --clients 1
expect_output 'n1 and n2 had no client'
run 0 none "${short[@]}" --attempts 2
expect_output 'these attempts inject no faults'
run 1 none --nodes 3 --search --budget 40s --threads 1
expect_no_output 'had this workload'
printf '#!/bin/sh\nexec python3 node.py none\n' >start.sh
chmod +x start.sh
expect_exit 3 faultrig run ./start.sh -w broadcast --nodes 1
expect_output 'each node starts in an empty folder'
