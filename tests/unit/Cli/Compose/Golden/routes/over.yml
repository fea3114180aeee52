services:
  web:
    x-orch:
      routes:
        - {host: shop.example, path: /api, port: 9090, protocol: h2c}
        - more.example
