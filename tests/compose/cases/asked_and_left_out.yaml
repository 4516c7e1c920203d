x-faultrig:
  ask: [c1]
  protocol: http
  read: GET /kv/{key}
  write: PUT /kv/{key} {value}
  leave_out: [grafana]
services:
  c1: {image: kv, expose: [8000], depends_on: [grafana]}
  grafana: {image: grafana/grafana}
  debug: {image: tools, profiles: [debug]}
#= cases nodes: c1-1
#= c1 image: kv
#= c1 ports: 8000
#= clients ask: c1
#= clients protocol: "http"
#= clients read: "GET /kv/{key}"
#= clients write: "PUT /kv/{key} {value}"
#= note 10: service debug has a profile and is not started; COMPOSE_PROFILES enables profiles
