# Two GPUs and three replicas: two tasks run, each with a GPU of its own, and the third waits for one.
# Without hardware, give a node two stand-ins:
#   mkdir -p /var/run/cdi && cp examples/stacks/devices.cdi.json /var/run/cdi/
#   orch stack deploy --detach -c examples/stacks/devices.yml devices
#   orch service ps --no-trunc devices_train
#   orch service logs devices_train
services:
  train:
    image: busybox:latest
    init: true
    command: ["sh", "-c", "echo I have /dev/gpu*; sleep 1d"]
    deploy:
      replicas: 3
      resources:
        reservations:
          devices:
            - capabilities: [gpu]
              count: 1
