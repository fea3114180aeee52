# A secret, and a config that is filled in for each task. Both are files in memory, and never on the disk of the task's node.
#   echo -n hunter2 >password.txt
#   PASSWORD_FILE=$PWD/password.txt orch stack deploy -c examples/stacks/secrets.yml secrets
#   orch service logs secrets_show
# To change the password, change the file and deploy again: the task is replaced.
services:
  show:
    image: busybox:latest
    init: true
    stop_grace_period: 2s
    command: ["sh", "-c", "cat /etc/motd; stat -c '%n is readable by %U alone (%a)' /run/secrets/password; sleep 1000000"]
    secrets:
      - source: password
        mode: 0400
    configs:
      - source: motd
        target: /etc/motd
secrets:
  password:
    file: ${PASSWORD_FILE:-../../LICENSE}
configs:
  motd:
    template_driver: golang
    content: |
      This is task {{ .Task.Slot }} of {{ .Service.Name }} on {{ .Node.Hostname }}.
