# A stack of its own, because the tests of upgrades deploy stack.yml with a release that has no shared folders.
services:
  web:
    image: host1:5000/shop/app:1
    init: true
    command: [sh, -c, "httpd -f -h /www & trap 'sleep 1; exit' TERM; wait"]
    volumes: ["uploads:/uploads"]
    deploy: { replicas: 3, restart_policy: { delay: 1s } }
    x-orch:
      routes: [{ host: uploads.test, port: 80 }]
volumes:
  uploads:
    x-orch:
      data: shared
      copies: ${COPIES}
      every: 2s
