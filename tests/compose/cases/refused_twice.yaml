services:
  a: {image: b}
  a: {image: c}
#! duplicate key `a`
