services:
  app:
    image: x
    runtime: runc
    isolation: default
    cpu_quota: 25000
    cpu_period: 50000
    annotations: {team: shop}
    deploy: {restart_policy: {condition: always}}
    healthcheck: {test: [CMD-SHELL, pg_isready, -U, shop]}
    volumes: ["old:/data", "new:/data:cached"]
    networks: [mail]
    env_file: [{path: raw.env, format: raw}]
    environment:
      HOOK: ${TAG:-http://localhost/{id}}
      SMS: "Your code is {{ .Code }}"
      ALERT: "{{ .Alert.Name | title }}"
      SLOT: "{{.Task.Slot}}"
  search:
    image: y
    profiles: ["", builtin]
    healthcheck: {test: [CMD, "true"], disable: true}
  gpu:
    image: z
    profiles: [gpu]
    runtime: nvidia
networks:
  mail:
    driver: bridge
    driver_opts: {com.docker.network.bridge.name: br-mail}
    enable_ipv6: ${WITH_IPV6:-false}
    ipam:
      config: [{subnet: 172.29.7.0/24}, {subnet: "fd00:29:7::/64"}]
volumes: {old: , new: }
