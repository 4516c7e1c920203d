services:
  a: {image: b, extends: {service: c}}
#! does not support `extends`; install Docker Compose
