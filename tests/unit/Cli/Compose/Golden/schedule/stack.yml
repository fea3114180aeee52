services:
  report:
    image: shop:7
    deploy: {mode: replicated-job}
    x-orch:
      schedule: "30 2 * * *"
  sweep:
    image: shop:7
    deploy: {mode: global-job}
    x-orch:
      schedule: {cron: "@hourly", zone: Europe/Berlin, overlap: replace, deadline: 5m, timeout: 1h, history: "${COUNT}"}
