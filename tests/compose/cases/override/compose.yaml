services:
  web:
    image: web
    command: [serve, --slow]
    environment: [A=1, B=2]
    volumes: ["data:/data", "/cache"]
    cap_add: [NET_ADMIN]
    depends_on: [db]
  db: {image: "db:1"}
volumes: {data: , other: }
---
services:
  db: {image: "db:2"}
#= override nodes: web db cache
#= web image: web
#= web command: serve
#= web environment: A=1
#= web environment: B=3
#= web volume:  -> /cache
#= web volume: other -> /data
#= web needs: db started
#= web needs: cache healthy
#= web capabilities: NET_ADMIN SYS_TIME
#= db image: db:2
#= cache image: cache
