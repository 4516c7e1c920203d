services: {a: {image: x, scale: 60}, b: {image: x, scale: 60}}
#! 120 containers, but a run can have at most 99 nodes
