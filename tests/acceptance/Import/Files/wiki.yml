version: "3.8"
services:
  web:
    image: 192.168.200.11:5000/team/wiki:1
    command: httpd -f -h /
    init: true
    volumes: ["pages:/pages"]
    ports: [{target: 80, published: 8083, mode: host}]
    deploy: {mode: global, endpoint_mode: dnsrr}
volumes:
  pages:
