services:
  cache:
    image: redis:7
    profiles: [cache]
    volumes: [a:/a, b:/b]
  redis:
    image: redis:7
  web:
    image: shop:7
    x-orch:
      placement: {with: [cache, reddis], apart: {batch: 1}, near: [redis]}
      autoscale:
        max: 10
        metric: {service: rediss, command: [], target: many}
        schedule: [{from: "0 8 * * *", until: "0 9 * * *", min: 2}, "0 8 * * *"]
volumes:
  a: {x-orch: {copies: 1, spread: zone}}
  b: {x-orch: {spread: node.labels.zone}}
