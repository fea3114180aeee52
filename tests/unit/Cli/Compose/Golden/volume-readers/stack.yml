services:
  app: {image: app, volumes: ["data:/data"]}
  web: {image: web, volumes: ["data:/data:ro", "ownerless:/other:ro"], deploy: {replicas: 2, placement: {max_replicas_per_node: 1}}}
volumes:
  data: {x-orch: {copies: 1}}
  ownerless: {x-orch: {copies: 1}}
