# shellcheck shell=bash
# Whole rows or items in place of their numbers, and a dequeue that only gets 404, are setup errors.
# shellcheck source=/dev/null
. applications/functions.sh
orders 3 correct -w set --set client.answer=orders --duration 8s
expect_output 'expected a list of numbers.*client.answer'
run=(faultrig run ./target.toml -w queue --nodes 1 --faults none --duration 8s --rate 30 --seed 1 --set 'client.enqueue=POST /queue/{value}')
expect_exit 3 "${run[@]}" --set 'client.dequeue=POST /wrapped'
expect_output 'set .dequeue_answer = "item".'
expect_exit 3 "${run[@]}" --set 'client.dequeue=POST /gone'
expect_output 'the .dequeue. request .* status 404'
# A redirect after a success is not a refusal.
orders 3 redirects --set 'client.refusals=[303]' --duration 8s --ready 6s --settle 2s
expect_output 'list its status in .client.done.'
orders 0 redirects --set 'client.done=[303]'
