# Adds a name with HTTPS to hello.yml. Its certificate comes from the cluster's own CA, because the name ends in .localhost.
#   orch stack deploy -c examples/stacks/hello.yml -c examples/stacks/hello.route.yml hello
#   orch route ca >ca.pem
#   curl --cacert ca.pem https://hello.localhost/     # on a node; in a lab after: orch lab exec host1 --
services:
  web:
    x-orch:
      routes: [hello.localhost]
