services: {a: {image: x, scale: 0}}
#! this file has no service to run
