x-job: &job
  image: shop:7
  deploy: {mode: replicated-job}
services:
  keys:
    <<: *job
    x-orch:
      schedule: {zone: UTC, overlap: allow, timeout: 5, timezone: UTC}
  unset:
    <<: *job
    x-orch:
      schedule: ${EMPTY}
  number:
    <<: *job
    x-orch: {schedule: 5}
