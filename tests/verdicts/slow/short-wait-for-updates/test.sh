# shellcheck shell=bash
# A `within_ms` below the default wait is enforced too.
require python3
run=(faultrig run ./target.toml --faults none --duration 3s --rate 40 --seed 1)
counter=(-w counter --set 'client.add=POST /add/{delta}' --set 'client.read=GET /sum')
expect_exit 0 "${run[@]}"
expect_exit 1 "${run[@]}" --set workload.within_ms=2000
expect_exit 0 "${run[@]}" "${counter[@]}" --set workload.within_ms=9000
expect_exit 1 "${run[@]}" "${counter[@]}" --set workload.within_ms=2000
