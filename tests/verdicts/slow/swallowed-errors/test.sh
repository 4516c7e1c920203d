# shellcheck shell=bash
# Updates that an API acknowledges during an outage are lost, even if as many dequeues have failed.
# The worker has no depends_on, and may still die of the outage.
require python3
run=(faultrig run ./target.toml --faults kill-one --duration 6s --rate 60 --seed 1 --set workload.within_ms=3000
  --set 'nemesis.kill.targets=["store"]' --set nemesis.first_ms=2500 --set nemesis.duration_ms=1000
  --set nemesis.interval_ms=60000)
queue=(--set workload.enqueue_weight=1 --set workload.dequeue_weight=3)
bank=(-w bank --set workload.accounts=4 --set workload.total=4000)
expect_exit 0 "${run[@]}" "${queue[@]}"
expect_exit 1 "${run[@]}" "${queue[@]}" --set target.mode=swallows
expect_output 'control run that dequeues only after healing showed'
expect_exit 1 "${run[@]}" "${queue[@]}" --set target.mode=swallows --attempts 2 --threads 2
# That control run passes for a queue that has only lost responses, and does not blame a size limit.
expect_exit 0 "${run[@]}" "${queue[@]}" --set target.mode=drops-replies
expect_output 'next is a control run that dequeues only'
expect_exit 2 "${run[@]}" "${queue[@]}" --set target.mode=drops-replies --set target.folder=capped
expect_output 'size limit or an expiry time'
expect_exit 2 "${run[@]}" "${queue[@]}" --set target.mode=always-drops
expect_output 'without faults points to a bug or a setup mistake'
expect_exit 0 "${run[@]}" "${bank[@]}"
expect_exit 1 "${run[@]}" "${bank[@]}" --set target.mode=swallows
expect_exit 2 "${run[@]}" --set workload.dequeue_weight=0 --set target.folder=shm
expect_output 'seems to keep its data in /dev/shm'
# Transfers that could not be sent are not in doubt, so they do not end the wait for a stale read.
expect_exit 0 faultrig run ./target.toml --faults kill-one --duration 9s --rate 60 --seed 1 "${bank[@]}" \
  --set target.mode=lags --set 'nemesis.kill.targets=["api"]' --set nemesis.duration_ms=4000 --set nemesis.interval_ms=60000
