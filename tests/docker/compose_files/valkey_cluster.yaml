# Three shards with a replica each. The nodes require a password and announce host names.
x-node: &node
  image: valkey/valkey:9
  environment:
    VALKEY_PASSWORD: correct-horse
  command:
    - sh
    - -c
    - >-
      exec valkey-server --requirepass "$$VALKEY_PASSWORD" --masterauth "$$VALKEY_PASSWORD"
      --cluster-enabled yes --cluster-node-timeout 2000 --repl-diskless-sync-delay 0
      --cluster-announce-hostname "$$(hostname)" --cluster-preferred-endpoint-type hostname
  healthcheck:
    test: valkey-cli -a "$$VALKEY_PASSWORD" ping | grep -q PONG
    interval: 1s
    retries: 60
x-healthy: &healthy {condition: service_healthy}
services:
  a: {<<: *node, hostname: alpha}
  b: {<<: *node, hostname: bravo}
  c: {<<: *node, hostname: charlie}
  d: {<<: *node, hostname: delta}
  e: {<<: *node, hostname: echo}
  f: {<<: *node, hostname: foxtrot}
  form:
    image: valkey/valkey:9
    command: >-
      valkey-cli -a correct-horse --cluster create alpha:6379 bravo:6379 charlie:6379 delta:6379
      echo:6379 foxtrot:6379 --cluster-replicas 1 --cluster-yes
    depends_on: {a: *healthy, b: *healthy, c: *healthy, d: *healthy, e: *healthy, f: *healthy}
