# shellcheck shell=bash
# Nodes that never replicate are invalid, unless their logs or their manifest show a wrong setting.
require python3
run=(faultrig run ./target.toml --faults none --duration 1500ms --rate 60 --seed 1 --settle 1s)
expect_exit 1 "${run[@]}"
sed -i 's/"n2"/"n1"/' target.toml
expect_exit 2 "${run[@]}"
expect_output 'logged: the primary replied: -NOAUTH'
sed -i 's/"n1"/"node2"/' target.toml
expect_exit 2 "${run[@]}"
expect_output 'logged: cannot reach node2'
sed -i 's/"node2"/"n2:8080"/' target.toml
expect_exit 2 "${run[@]}"
expect_output 'logged: sync failed: Failed to parse URL'
sed -i 's/"n2:8080"/"localhost:8080"/' target.toml
expect_exit 2 "${run[@]}"
expect_output 'their own port on localhost'
