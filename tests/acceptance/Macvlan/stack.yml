services:
  web:
    image: busybox
    command: httpd -f -h /etc
    stop_grace_period: 1s
    ports: ["8080:80"]
    networks: {default: {}, lan: {ipv4_address: 192.168.200.110}}
    deploy: {placement: {constraints: [node.hostname != host1]}}
  client:
    image: busybox
    command: sleep 1000
    stop_grace_period: 1s
    networks: [lan]
    deploy: {placement: {constraints: [node.hostname == host1]}}
networks:
  lan:
    driver: macvlan
    driver_opts: {parent: eth0}
    ipam: {config: [{subnet: 192.168.200.0/24, gateway: 192.168.200.1, ip_range: 192.168.200.112/28}]}
