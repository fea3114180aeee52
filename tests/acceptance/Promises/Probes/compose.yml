# A file for Compose, whose server has a setting that Swarm reads too.
services:
  worker:
    image: busybox:latest
    command: ["true"]
  probe:
    image: busybox:latest
    init: true
    domainname: shop.example
    volumes: ["data:/named", /anonymous]
    command:
      - sh
      - -c
      - >-
        printf $ROUND | tee -a /named/rounds /anonymous/rounds >/dev/null;
        echo round $ROUND named=$$(cat /named/rounds) anonymous=$$(cat /anonymous/rounds) domain=$$(grep -c -m 1 shop.example /etc/hosts);
        exec sleep 1d
    restart: always
    deploy: {replicas: 1}
volumes:
  data:
