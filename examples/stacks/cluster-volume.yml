# A service whose data is in a storage system. It writes a line each second, in place of a database.
# It needs a CSI plugin on the managers and on the nodes that may run it (docs/guide/volumes.md).
#   CSI_DRIVER=my-plugin orch stack deploy -c examples/stacks/cluster-volume.yml disk
#   orch volume ls --cluster
# A drain of the task's node. The volume is detached there before it is attached to the next node:
#   orch node update --availability drain host1
#   orch service logs disk_log
# The volume outlives the stack. Removing it deletes its data in the storage system:
#   orch stack rm disk
#   orch volume rm disk_data
services:
  log:
    image: busybox:latest
    init: true
    command: ["sh", "-c", "echo \"found $$(cat /data/lines 2>/dev/null | wc -l) lines\"; while date >>/data/lines; do sleep 1; done"]
    volumes:
      - type: cluster
        source: data
        target: /data
volumes:
  data:
    driver: ${CSI_DRIVER:-hostpath}
    x-cluster-spec:
      access_mode:
        scope: single
        sharing: none
      capacity_range:
        required_bytes: 1G
