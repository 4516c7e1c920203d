services:
  db:
    image: x
    volumes: [{type: volume, source: all, target: /data, volume: {subpath: a/../../b}}]
volumes: {all: {}}
#! `subpath` must be a path within the volume
