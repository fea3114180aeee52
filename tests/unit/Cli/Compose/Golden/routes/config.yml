services:
  web:
    image: "shop:7"
    x-orch:
      routes:
        - Shop.Example.
        - "http://plain.example/status/"
        - "*.shop.example"
        - "bücher.example"
        - host: www.shop.example
          redirect: shop.example
        - host: shop.example
          path: /api
          port: 9090
          protocol: h2c
        - more.example
        - host: shop.example
          protocol: tcp
          port: 1883
          published: 8883
      canary:
        replicas: 1
        for: "5m"
        weight: "10%"
        max_errors: "0.5%"
  admin:
    image: "shop:7"
    x-orch:
      routes:
        - host: shop.example
          path: /admin
          match: prefix
          port: 8443
          protocol: https
          tls: optional
          certificate: chain
          key: key
          strip_prefix: "true"
          request_headers:
            X-Version: "1.2"
            Cookie: ""
          response_headers:
            - Cache-Control=no-store
          basic_auth:
            secret: users
            realm: Staff
          allow:
            - "10.0.0.0/8"
            - "2001:db8::1"
          max_body: "10m"
          rate_limit:
            rate: "5/10s"
            burst: 20
          sticky: true
        - host: shop.example
          path: /
          match: exact
          basic_auth: users
          allow: "192.0.2.7"
          rate_limit: "100/s"
          sticky: session
        - host: "*"
          tls: false
          strip_prefix:
            - /a
            - /b
  labelled:
    image: "shop:7"
    deploy:
      labels:
        orch.routes: "labelled.example, labelled.example/api"
        orch.routes.port: "8080"
secrets:
  users:
    environment: FROM_SHELL
  chain:
    external: true
  key:
    external: true
    name: shop_key
