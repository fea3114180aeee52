# etcd as one service of three members, each with a hostname and a volume of its own. docs/guide/scale-out.md explains the keys.
#   examples/images/members/make etcd
#   orch stack deploy -c examples/stacks/etcd.yml kv
#   orch exec kv_etcd.1 etcdctl endpoint status --cluster
services:
  etcd:
    image: demo-etcd:latest
    command: [etcd]
    hostname: etcd-{{.Task.Slot}}
    environment:
      ETCD_NAME: etcd-{{.Task.Slot}}
      ETCD_DATA_DIR: /data/etcd
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd-{{.Task.Slot}}:2380
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd-{{.Task.Slot}}:2379
      ETCD_INITIAL_CLUSTER: etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
    volumes: [member:/data]
    deploy:
      replicas: 3
    x-orch:
      # It needs a quorum. As a health check it would kill the members that wait for one.
      readiness: {test: [CMD, etcdctl, endpoint, health]}
volumes:
  member:
    name: "{{.Service.Name}}-{{.Task.Slot}}"
