services:
  web:
    image: shop:7
    x-orch:
      canary: {replicas: 0, for: 5, until: promoted}
      cannary: {replicas: 1}
  api:
    image: shop:7
    x-orch: {canary: 1}
    deploy:
      x-orch: {canary: {replicas: 1}}
volumes:
  data:
    x-orch: {canary: {replicas: 1}}
