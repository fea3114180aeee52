# The stack of mounts.sh, with every kind of mount. All targets are below /m. No task writes by itself, so a restart changes no file.
x-program: &program /bin/busybox:/bin/busybox:ro
x-busybox: &busybox
  image: fixture:1
  command: [/bin/busybox, sleep, "1000000"]
  stop_signal: SIGKILL
  network_mode: none
  deploy: &quick
    restart_policy: { delay: 1s }
    update_config: { monitor: 1s }
x-worker: &worker
  <<: *quick
  placement: { constraints: [node.role==worker] }
services:
  # Files of a version.
  web:
    <<: *busybox
    volumes: [*program, "./conf:/m/conf:ro", "./motd:/m/motd:ro"]
    deploy:
      <<: *quick
      placement: { constraints: [node.role==manager] }
  # A folder with the project's and the application's files, and a reader of a part of it.
  app:
    <<: *busybox
    volumes: [*program, { type: bind, source: ./html, target: /m/html, x-orch: { copies: 1, every: 3s } }]
  reader:
    <<: *busybox
    volumes: [*program, "./html/uploads:/m/uploads:ro"]
  db:
    image: site_db:1 # it declares the volume /m/declared
    command: [/bin/busybox, sleep, "1000000"]
    stop_signal: SIGKILL
    deploy: *worker
    volumes:
      - *program
      - ./ignored:/m/ignored
      - ./missing:/m/missing
      - ./unwritten:/m/unwritten
      - ./settings.ini:/m/settings.ini
      - named:/m/named
      - local:/m/local
      - /m/anonymous
      - { type: bind, source: /run/paths/followed, target: /m/followed, x-orch: { data: follow } }
  # The placement volume of a group.
  sidecar:
    <<: *busybox
    network_mode: service:db
    volumes: [*program, "./conf/site.conf:/m/site.conf:ro"]
  # Paths of a node, and the placement volume of the first one.
  logger:
    <<: *busybox
    deploy: *worker
    volumes:
      - *program
      - /run/paths/tied:/m/tied
      - { type: bind, source: /run/paths/each, target: /m/each, bind: { create_host_path: true }, x-orch: { data: local } }
volumes:
  named:
  local:
    x-orch: { data: local }
