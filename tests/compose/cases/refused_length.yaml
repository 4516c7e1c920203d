services: {a: {image: x, healthcheck: {test: x, interval: 5 minutes}}}
#! `interval` must be a duration, not 5 minutes
