services:
  db: {image: x}
  a: {image: x, depends_on: [bd]}
#! names `bd`, which is not a service of this file; did you mean `db`?
