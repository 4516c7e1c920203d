include: [other.yaml]
services: {a: {image: x}}
#! does not support `include`
