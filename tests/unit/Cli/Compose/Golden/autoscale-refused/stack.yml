services:
  web:
    image: shop:7
    x-orch:
      autoscale: {min: -1, max: many, cpu: 0.7, request: 5}
  api:
    image: shop:7
    x-orch: {autoscale: true}
