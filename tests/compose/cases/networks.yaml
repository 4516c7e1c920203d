services:
  a: {image: db, networks: {left: {ipv4_address: 10.5.0.2}}}
  b: {image: db, networks: {right: {ipv4_address: 172.20.0.3}}}
  c: {image: db, command: follow 172.20.0.3, networks: [right]}
networks: {left: {}, right: {}}
#= cases nodes: a b c
#= a image: db
#= b image: db
#= c image: db
#= c command: follow|172.20.0.3
#= a address: 172.20.0.2
#= b address: 172.20.0.3
#= c address: 172.20.0.4
#= note 3: the networks are merged into one, so a and b can reach each other although they share no network in this file
#= note 2: service a cannot have the address 10.5.0.2 (all nodes must be in the same /16 as b)
