services:
  web:
    image: shop:7
    x-orch:
      autoscale: {min: 2, max: 20, cpu: 70%, memory: 512m, warmup: 1m}
  wiki:
    image: wiki:1
    x-orch:
      routes: [wiki.example]
      autoscale: {min: 0, max: 3, requests: 50, cooldown: 10m}
