services:
  redis:
    image: redis:7
    volumes: [data:/data]
  worker:
    image: shop:7
    x-orch:
      placement: {with: redis, apart: [report, batch]}
      autoscale:
        min: 0
        max: 10
        metric: {service: redis, command: [redis-cli, llen, jobs], target: 100}
        schedule:
          - {from: "0 8 * * 1-5", to: "0 18 * * 1-5", min: 6, zone: Europe/Berlin}
          - {from: "0 0 1 * *", to: "0 0 2 * *", min: $COUNT}
  batch:
    image: shop:7
    x-orch:
      autoscale: {max: 3, metric: {command: "ls /spool | wc -l", target: 5}}
  report:
    image: shop:7
volumes:
  data:
    x-orch: {copies: 1, spread: node.labels.zone}
