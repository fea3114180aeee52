services:
  db:
    image: db
    volumes:
      - {type: cluster, source: data, target: /data}
      - {type: cluster, source: "group:set", target: /member}
      - {type: cluster, source: outside, target: /outside, read_only: true}
      - plain:/plain
secrets:
  key: {environment: FROM_SHELL}
volumes:
  data:
    driver: ceph
    driver_opts: {pool: fast}
    x-cluster-spec:
      availability: pause
      access_mode: {scope: multi, sharing: onewriter, mount_volume: {fs_type: xfs, mount_flags: [noatime]}}
      capacity_range: {required_bytes: 1G, limit_bytes: 2G}
      secrets: [{key: password, secret: key}]
      accessibility_requirements: {requisite: [{segments: {zone: a}}], preferred: [{segments: {zone: a}}]}
  member:
    driver: ceph
    x-cluster-spec: {group: set, access_mode: {block_volume: {}}}
  outside:
    external: true
  plain:
    x-cluster-spec: {group: other}
