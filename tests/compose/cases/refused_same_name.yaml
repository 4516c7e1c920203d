services:
  db: {image: x, scale: 2}
  db-1: {image: x}
#! two containers would be named db-1
