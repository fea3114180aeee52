# Two services behind one name, without a published port or a shared network. docs/guide/https.md explains the keys.
#   USERS="$(htpasswd -nbB admin choose-one)" orch stack deploy -c examples/stacks/routes.yml shop
#   orch route ca >ca.pem
#   curl --cacert ca.pem https://shop.localhost/      # on a node; in a lab after: orch lab exec host1 --
#   curl --cacert ca.pem -u admin:choose-one https://shop.localhost/admin/
# For a public name, point it to the nodes, set DOMAIN, and name an authority once: "orch swarm update --acme-directory letsencrypt".
services:
  web:
    build: ../images/hello
    image: hello:latest
    init: true
    deploy:
      replicas: 3
      update_config: {order: start-first}
    x-orch:
      routes:
        - ${DOMAIN:-shop.localhost}
        - {host: "www.${DOMAIN:-shop.localhost}", redirect: "${DOMAIN:-shop.localhost}"}
      canary: {replicas: 1, for: 1m, weight: 10%, max_errors: 5%}
  admin:
    build: ../images/hello
    image: hello:latest
    init: true
    x-orch:
      routes:
        - host: ${DOMAIN:-shop.localhost}
          path: /admin
          strip_prefix: true
          basic_auth: users
          rate_limit: 10/s
          response_headers: {Cache-Control: no-store}
secrets:
  users: {environment: USERS}
