services:
  web:
    image: "shop:7"
    deploy:
      replicas: 5
    x-orch:
      canary:
        replicas: 2
        for: "5m"
  api:
    image: "shop:7"
    x-orch:
      canary: {}
