# One service with both address families, and one with IPv6 alone. docs/reference/networking.md#ipv6 explains the keys.
# NODE is a node's IPv6 address. The nodes of a lab have one after "orch lab up 3 --ipv6 dual".
#   orch stack deploy -c examples/stacks/ipv6.yml site
#   curl 'http://[NODE]:8096/cgi-bin/who'      # a task of web, and the client's own address; also over IPv4
#   curl 'http://[NODE]:8097/cgi-bin/who'      # a task of six; a client with IPv4 is relayed, so the task sees the node
#   curl http://six.localhost/cgi-bin/who      # through the proxy, on a node
x-server: &server
  image: busybox:latest
  init: true
  command:
    - sh
    - -c
    - |
      mkdir -p /www/cgi-bin; hostname >/www/index.html
      printf '#!/bin/sh\necho; echo $$(hostname) $$REMOTE_ADDR\n' >/www/cgi-bin/who; chmod +x /www/cgi-bin/who
      exec httpd -f -h /www
  deploy:
    replicas: 2
    update_config: {order: start-first, monitor: 1s}
services:
  web:
    <<: *server
    networks: [both]
    ports: ["8096:80"]
  six:
    <<: *server
    networks: [only6]
    ports: ["8097:80"]
    x-orch: {routes: [{host: six.localhost, port: 80, tls: false}]}
networks:
  both:
    enable_ipv6: true
    attachable: true
  only6:
    enable_ipv4: false
    enable_ipv6: true
    attachable: true
    ipam: {config: [{subnet: "fd12:3456:789a:6::/64"}]}
