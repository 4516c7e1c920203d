services:
  a: {image: x, ports: !reset []}
#! does not support `!reset`; install Docker Compose
