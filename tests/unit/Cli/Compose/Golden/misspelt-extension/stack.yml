x-orc: {}
x-common: {}
services:
  x-orch: {routes: [shop.example]}
  web:
    image: web
    x-Orch: {routes: [shop.example]}
    x-orch.routes: [shop.example]
    deploy: {x-orhc: {}}
networks:
  back: {x-orchh: {}}
volumes:
  data: {x-ocrh: {copies: 1}}
  x-oc: {}
secrets:
  key: {external: true, x-rch: {}, x-owner: ann}
