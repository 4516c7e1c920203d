services:
  a: {image: db, networks: {left: {ipv4_address: 10.5.0.2}, right: {ipv4_address: 10.5.1.2}}}
  b: {image: db, environment: {PEERS: "10.5.0.2,10.5.1.2"}, networks: [left, right]}
networks: {left: {}, right: {}}
#! service a cannot have the address 10.5.1.2 (a node has only one address), but service b refers to it
