services:
  never:
    image: shop:7
    deploy: {mode: replicated-job}
    x-orch:
      schedule: "0 0 30 2 *"
  seconds:
    image: shop:7
    deploy: {mode: replicated-job}
    x-orch:
      schedule: {cron: "* * * * * *", zone: Europe/Berln, history: 0}
  web:
    image: shop:7
    x-orch:
      schedule: "@daily"
