services:
  a: {image: b, network_mode: host}
#! service a has network_mode host, which faultrig cannot partition
