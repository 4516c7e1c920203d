services:
  a: {image: b
#! invalid YAML
