x-orch: {on_failure: continue, on_falure: pause}
services:
  misspelt:
    image: shop:8
    x-orch: {run: before_deploy}
  server:
    image: shop:8
    deploy: {mode: global}
    x-orch: {run: before-deploy}
  nightly:
    image: shop:8
    x-orch: {run: before-deploy, schedule: "0 3 * * *"}
