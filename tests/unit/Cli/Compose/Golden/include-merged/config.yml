services:
  db:
    image: "db:1"
    environment:
      A: included
      B: own
    volumes:
      - source: /stack/db/data
        target: /data
        read_only: true
        type: bind
    logging:
      driver: syslog
      options:
        tag: db
    extra_hosts:
      one:
        - "10.0.0.1"
        - "::1"
      two: "10.0.0.2,10.0.0.3"
    ports:
      - "80:80"
      - published: 80
        target: 80
        mode: host
  copy:
    image: "db:1"
    environment:
      A: included
      B: own
    volumes:
      - source: /stack/db/data
        target: /data
        read_only: true
        type: bind
    logging:
      driver: json-file
      options:
        max-size: "1m"
        tag: db
secrets: {}
volumes: {}
