services:
  a: {image: x, volumes: ["data:/data"]}
#! volume `data` is not declared
