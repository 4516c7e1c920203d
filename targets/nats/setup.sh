#!/bin/sh
# Writes nats.conf. It runs in the node's data folder.
#   setup.sh NODE PORT '"nats://ADDRESS:6222",...'
name=$1 port=$2 routes=$3
[ ! -e joining ] || name=$name-$(date +%s%N) # a removed name cannot be reused
echo "$name" >name
cat >nats.conf <<END
server_name: $name
listen: "0.0.0.0:$port"
jetstream { store_dir: "$PWD" }
END
# A single server must not be configured as a cluster, or it waits for peers.
[ -z "$routes" ] || cat >>nats.conf <<END
cluster { name: faultrig, listen: "0.0.0.0:6222", routes: [$routes] }
accounts { \$SYS { users: [{ user: admin, password: admin }] } }
END
