# A service whose data moves with it, has a standby copy, and is backed up. It writes a line each second, in place of a database.
# It needs three nodes, such as those of "orch lab up 3", and restic on them. BACKUP_TO names another place for the backups.
#   BACKUP_PASSWORD=choose-one orch stack deploy -c examples/stacks/database.yml db
#   orch volume ls
# Moves, which lose nothing. The task may have started on either node. A drain of its node does the same:
#   orch volume move db_data host2
#   orch volume move db_data host3
#   orch service logs db_log
# A power cut of that node. The task goes on from the standby copy, and the warning says which writes are missing:
#   orch lab stop host3
#   orch service ps db_log
# A backup now, and the way back to it:
#   orch volume backup db_data
#   orch volume restore db_data
services:
  log:
    image: busybox:latest
    init: true
    command: ["sh", "-c", "echo \"found $$(cat /data/lines 2>/dev/null | wc -l) lines\"; while date >>/data/lines; do sleep 1; done"]
    volumes: [data:/data]
volumes:
  data:
    x-orch:
      copies: 1
      every: 10s
      backup:
        # A directory stays behind when the volume moves, unless it is a share. Use sftp:… or s3:… for real data.
        to: ${BACKUP_TO:-/var/backups/orch-example}
        schedule: "0 3 * * *"
        keep: {daily: 7, weekly: 4}
        password: backup_password
        before: sync
secrets:
  backup_password:
    environment: BACKUP_PASSWORD
