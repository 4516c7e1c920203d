# shellcheck shell=bash
# The value behind a fence must be the one that was written.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 1500ms --rate 300 --clients 3 --set "target.mode=$2" "${@:3}"; }
run 0 correct
run 2 drops-all
expect_output 'reads returned a value that was written'
run 1 fails-late
run 2 drops-half
run 0 drops-half --set workload.consistency=eventual
sed -i '1i consistency = ["linearizable"]' target.toml
run 0 correct
run 1 drops-half
