# shellcheck shell=bash
# What the Redis client cannot do is refused before a node starts.
printf '%s\n' 'name = "kv"' 'workloads = ["queue", "lock"]' 'node.command = ["true"]' 'client.protocol = "redis"' >target.toml
expect_exit 254 faultrig run ./target.toml -w lock
expect_output 'does not support workload .lock'
expect_exit 254 faultrig run ./target.toml --set 'client.dequeue=RPOP jobs'
expect_output 'needs protocol = "http"'
