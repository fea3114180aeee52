# A web service: three replicas of an image built here, one published port.
#   orch stack deploy -c examples/stacks/hello.yml hello
#   curl localhost:8080                          # on a node; in a lab: orch lab exec host1 -- curl localhost:8080
services:
  web:
    build: ../images/hello
    image: hello:latest
    init: true
    stop_grace_period: 2s
    ports:
      - "${PORT:-8080}:80"
    deploy:
      replicas: 3
