# Keys that Swarm ignores, with values that cannot take effect.
version: "3.8"
services:
  worker:
    image: busybox:latest
    command: ["true"]
    network_mode: "container:vpn"
    pid: "service:probe"
    ipc: "service:probe"
    links: ["gone:store"]
    external_links: ["a:b:c"]
  probe:
    image: busybox:latest
    init: true
    command: [sh, -c, "echo round $ROUND mac=$$(ip link | grep -c 02:42:ac:11:00:05); exec sleep 1d"]
    mac_address: "02:42:ac:11:00:05"
    cgroup_parent: mine
    network_mode: "service:worker"
    ports: ["8080:80"]
    deploy: {replicas: 1}
