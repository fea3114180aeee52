services:
  db:
    image: db
    volumes:
      - {type: cluster, source: copied, target: /copied}
      - {type: cluster, source: outside, target: /outside}
      - {type: cluster, source: driverless, target: /driverless}
      - {type: cluster, source: wrong, target: /wrong}
      - {type: cluster, source: undeclared, target: /undeclared}
      - {type: cluster, target: /nameless}
volumes:
  copied:
    driver: ceph
    x-orch: {copies: 1}
  outside:
    external: true
    x-orch: {data: follow}
  driverless:
  wrong:
    driver: ceph
    x-cluster-spec:
      access_mode: {scope: all, shareing: none}
      capacity_range: {required_bytes: 2G, limit_bytes: 1G}
