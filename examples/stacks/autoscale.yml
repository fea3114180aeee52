# A site that runs only while it has visitors, with one replica for every 20 requests a second. See docs/guide/scale-out.md.
#   orch stack deploy -c examples/stacks/autoscale.yml site
#   orch service ls                     # 0/0 after 30 seconds without a request
#   curl http://site.localhost/         # on a node; in a lab after: orch lab exec host1 --
#   orch service ps site_web            # the count, and its reason
services:
  web:
    build: ../images/hello
    image: hello:latest
    init: true
    x-orch:
      routes: [http://site.localhost]
      autoscale: {min: 0, max: 10, requests: 20/s, cooldown: 30s}
