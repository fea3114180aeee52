# Gives dashboard.yml a name with a certificate, in place of its port and its certificate files.
#   openssl rand -base64 18 >password.txt
#   DOMAIN=orch.shop.example orch stack deploy -c dashboard.yml -c dashboard.route.yml dashboard
services:
  dashboard:
    command: [/usr/bin/orch, dashboard, --listen, "0.0.0.0:8443", --self-signed, --password-file, /run/secrets/password]
    ports: !reset []
    secrets: !override [password]
    x-orch:
      routes:
        - {host: "${DOMAIN:-dashboard.localhost}", port: 8443, protocol: https}
secrets:
  cert: !reset
  key: !reset
