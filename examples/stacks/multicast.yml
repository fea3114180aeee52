# Four tasks that hear each other's broadcasts, on whichever nodes they run.
#   orch stack deploy -c examples/stacks/multicast.yml multicast
#   orch service logs multicast_peer             # each task counts the four that answer
services:
  peer:
    image: busybox:latest
    init: true
    sysctls: {net.ipv4.icmp_echo_ignore_broadcasts: 0}
    command:
      - sh
      - -c
      - while :; do echo "$$(ping -c2 -w3 10.77.0.255 | awk '/bytes from/ {print $$4}' | sort -u | wc -l) answer"; sleep 5; done
    deploy: {replicas: 4}

networks:
  default:
    driver_opts: {multicast: "true"}
    ipam:
      config: [{subnet: 10.77.0.0/24}]
