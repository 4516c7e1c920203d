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

# Lagging replicas do not explain a write that every node misses.
apis() { expect_exit "$1" faultrig run ./apis.toml --faults none --duration 2s --rate 200 --clients 4 --set "target.mode=$2"; }
apis 0 correct
apis 2 drops-half
expect_output 'that write may be lost'

sed -i '1i consistency = ["linearizable"]' target.toml
run 0 correct
run 1 drops-half

# Copies of a single server repeat each other's tokens.
sed -i '/^nodes = /d' target.toml
run 2 correct
expect_output 'nodes seem to be separate servers'
run 1 correct --nodes 3
expect_output 'Different nodes keep granting the same tokens'
