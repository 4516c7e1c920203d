# shellcheck shell=bash
# Final values that nobody wrote are anomalies, and a node without clients is read too.
require python3
run=(faultrig run ./target.toml --faults none --duration 1s --rate 150 --seed 1)
expect_exit 1 "${run[@]}" --set target.mode=garbles
expect_output 'which no client wrote to this key'
expect_exit 1 "${run[@]}" --set target.mode=denies
expect_output 'although that write had failed'
expect_exit 1 "${run[@]}" --set target.mode=deaf --clients 2
expect_output 'n3 found nothing'
sed -i 's/"2s"/2/' target.toml
expect_exit 0 "${run[@]}"
grep -qx 'converge_ms = 2000' runs/latest/plan.toml || fail "a number without a unit is not seconds"
sed -i '/^convergence/d; s/"convergent"/"causal-convergence", &/' target.toml
expect_exit 1 "${run[@]}" -w delete --set workload.quiet_ms=1000 --set target.mode=deaf --clients 2
expect_output 'n3 found nothing'
expect_exit 0 "${run[@]}" --set workload.durable_writes=false
expect_output '.convergent. was not checked'
