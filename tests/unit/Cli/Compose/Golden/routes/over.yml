services:
  web:
    x-orch:
      routes:
        - {host: shop.example, path: /api, port: 9090, protocol: h2c}
        - more.example
        - {host: shop.example, protocol: tcp, port: 1883, published: 8883}
