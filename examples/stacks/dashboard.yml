# The dashboard for people who have no orch of their own: https://NODE:8443, where NODE is any node of the cluster.
# It takes the program and its libraries from its node, so the image only has to exist. Whoever has the password controls the cluster.
# Run these commands on a manager; in a lab, in the shell of "orch lab exec host1". ORCH is the path of the release binary on the managers.
#   cp examples/stacks/dashboard.yml .
#   openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 -subj /CN=dashboard -keyout key.pem -out cert.pem
#   openssl rand -base64 18 >password.txt
#   ORCH=$(realpath "$(command -v orch)") orch stack deploy -c dashboard.yml dashboard
#   curl --insecure https://localhost:8443/
services:
  dashboard:
    image: busybox:latest
    command:
      [/usr/bin/orch, dashboard, --listen, "0.0.0.0:8443", --tlscert, /run/secrets/cert, --tlskey, /run/secrets/key, --password-file, /run/secrets/password]
    ports: ["8443:8443"]
    volumes:
      # A wrong path is an error. The short syntax would create a directory there.
      - {type: bind, source: "${ORCH:-/usr/bin/orch}", target: /usr/bin/orch, read_only: true, bind: {create_host_path: false}}
      - /lib:/lib:ro
      - /lib64:/lib64:ro
      - ${SOCKET:-/run/orch/orch.sock}:/run/orch/orch.sock
    secrets: [cert, key, password]
    healthcheck: # replaces a task that cannot reach the daemon
      test: [CMD, /usr/bin/orch, version]
      interval: 15s
    deploy:
      placement:
        constraints: [node.role == manager]

secrets:
  cert: { file: ./cert.pem }
  key: { file: ./key.pem }
  password: { file: ./password.txt }
