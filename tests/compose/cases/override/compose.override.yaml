services:
  web:
    command: serve
    environment: {B: "3"}
    volumes: ["other:/data"]
    cap_add: [NET_ADMIN, SYS_TIME]
    depends_on: {cache: {condition: service_healthy}}
  cache: {image: cache}
