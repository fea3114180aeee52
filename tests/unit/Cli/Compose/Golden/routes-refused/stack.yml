services:
  a:
    image: shop:7
    x-orch:
      routes:
        - shop.example:8080
        - ftp://shop.example
        - 192.0.2.7
        - [shop.example]
        - {path: /api}
        - {host: a.example, path: api/*, port: 70000, protocl: h2c}
        - {host: b.example, tls: maybe, match: regexp, max_body: much, rate_limit: fast, sticky: "a b"}
        - {host: c.example, redirect: c.example, port: 80}
        - {host: d.example, basic_auth: "admin:hunter2", certificate: chian, allow: [10.0.0.0/33]}
        - {host: e.example, basic_auth: "${EMPTY}", allow: []}
        - {host: f.example, basic_auth: {realm: Staff}, strip_prefix: true, key: chain}
        - {host: g.example, request_headers: {Content-Length: "0", "X Y": "1"}, response_headers: {X-A: "a\nb"}}
        - {host: "${EMPTY}"}
        - taken.example/api
      canary: {weight: 0.5%, max_errors: "0.05"}
  b:
    image: shop:7
    labels: {orch.routes: b.example}
    x-orch:
      routes: [Taken.example/api/]
  c:
    image: shop:7
    deploy: {mode: replicated-job}
    x-orch:
      routes: [job.example]
  d:
    image: shop:7
    deploy:
      labels:
        - orch.routes=label.example
        - orch.routes.prot=8080
  e:
    image: shop:7
    x-orch:
      routes: one.example
  f:
    image: shop:7
    x-orch:
      canary: {weight: 10%}
secrets:
  chain: {external: true}
