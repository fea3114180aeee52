services:
  monitor:
    image: web:1
    privileged: true
    devices:
      - /dev/kmsg:/dev/kmsg
      - /dev/fuse
      - {source: /dev/sda, target: /dev/disk, permissions: r}
    device_cgroup_rules: ["c 189:* rmw"]
    pid: host
    network_mode: host
  db:
    image: web:1
    shm_size: 256mb
    ipc: shareable
    cgroup: private
    cpuset: "0,1"
    cpu_shares: 512
    mem_limit: 1g
    memswap_limit: 2g
    mem_swappiness: 10
    oom_kill_disable: true
  beside:                       # a container outside the file, or a value that says nothing, is passed over
    image: web:1
    hostname: me
    shm_size: much
    ipc: "service:db"
    pid: "container:x"
    uts: host
    network_mode: "container:db"
  published:
    image: web:1
    network_mode: host
    ports: ["80:80"]
