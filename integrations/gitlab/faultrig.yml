# Fault injection for every merge request, with longer runs in scheduled pipelines. `faultrig init` wrote this file;
# change it as you like.
#
# FAULTRIG_IMAGE is an image that contains faultrig; faultrig's Dockerfile builds one. Live nodes need
# a runner that starts privileged containers. Simulated nodes run on any runner.
.faultrig:
  image:
    name: $FAULTRIG_IMAGE
    entrypoint: ['']
  artifacts:
    when: always
    expire_in: 2 weeks
    expose_as: faultrig
    paths:
      - faultrig-results/
    reports:
      junit: faultrig.xml
      metrics: faultrig-metrics.txt

faultrig-merge-request:
  extends: .faultrig
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  script:
    - faultrig suite --profile pr --results faultrig-results --junit faultrig.xml --metrics faultrig-metrics.txt

faultrig-nightly:
  extends: .faultrig
  parallel: 4
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - faultrig suite --profile nightly --shard "hash:$CI_NODE_INDEX/$CI_NODE_TOTAL" --results faultrig-results
      --junit faultrig.xml --metrics faultrig-metrics.txt
