services:
  a:
    image: x
    runtime: runsc
    volumes_from: [b]
    security_opt: ["label:type:mine_t"]
    healthcheck: {test: [SHELL, "true"], disable: true}
    secrets: [undeclared]
    depends_on:
      b: {condition: service_well}
      nobody: {condition: service_started}
    volumes:
      - data:/var/lib
      - undeclared:/x
      - /anonymous
    ports: ["localhost:80:80"]
    networks:
      n: {interface_name: lan0}
      m:
  b:
    platform: linux/arm/v7
    image: y
    deploy: {mode: replicated-job, update_config: {parallelism: 1}}
networks:
  n: {driver: ipvlan}
volumes:
  data:
secrets:
  nowhere: {file: ./nowhere}
  inline: {content: abc}
  none: {labels: [a]}
  unset: {environment: NOT_SET}
  outside: {external: true, file: ./s}
configs:
  twice: {content: a, file: ./problems.txt}
  php: {content: a, template_driver: php}
  bare:
