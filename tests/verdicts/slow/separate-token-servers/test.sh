# shellcheck shell=bash
# A server for IDs or locks whose manifest lacks `nodes = 1` is not blamed for its copies, in a search either.
require python3
run=(faultrig run ./target.toml --faults none --duration 1s --rate 200 --seed 1)
for workload in unique_ids lock; do
  expect_exit 2 "${run[@]}" -w $workload
  expect_output '5 nodes seem to be separate servers'
done
expect_exit 2 faultrig run ./target.toml --search --seeds 1..1 --duration 1s --threads 1 -w unique_ids
expect_output 'nodes seem to be separate servers'
expect_exit 2 "${run[@]}" --attempts 2 --threads 2
# These are bugs: the user asked for a cluster, or a node repeats its own IDs.
expect_exit 1 "${run[@]}" --nodes 3
expect_output 'Different nodes keep generating the same IDs'
expect_exit 1 "${run[@]}" --set target.mode=repeats
expect_no_output 'separate servers'
sed -i 's/"{mode}"/&, "{id}"/' target.toml
expect_exit 1 "${run[@]}"
