services:
  a:
    image: web:1
    devices: [nvidia.com:gpu=all, {target: /dev/x}, {source: sda, permissions: rx}]
    device_cgroup_rules: [all]
    cpuset: 1-0
    cpu_shares: -1
    memswap_limit: 1g
    mem_swappiness: 101
