# Jobs with a schedule. The deploy runs neither of them.
#   orch stack deploy -c examples/stacks/schedules.yml cron
#   orch service run cron_report                 # one run now, with its output and its exit code
#   orch service runs cron_disks                 # after a minute: the runs and their results
#   orch service logs --run 1 cron_disks
services:
  report:
    image: busybox:latest
    command: ["sh", "-c", "echo \"report of $$(date +%F)\""]
    deploy: {mode: replicated-job}
    x-orch:
      schedule:
        cron: "30 2 * * *"                       # each night at 02:30
        zone: Europe/Berlin
        deadline: 3h                             # after an outage it runs late, but not after 05:30
        timeout: 1h
  disks:
    image: busybox:latest
    command: ["df", "-h", "/"]
    deploy: {mode: global-job}                   # one task on each node
    x-orch:
      schedule: "* * * * *"                      # each minute
