services:
  web:
    image: busybox
    command: sh -c "echo up; exec sleep 3600"
    stop_signal: SIGKILL
    environment: [PASSWORD=hunter2]
    secrets: [key]
    configs: [conf]
    volumes: ["data:/data"]
    deploy:
      placement:
        constraints: [node.hostname == host2]
secrets: {key: {file: key}}
configs: {conf: {file: key}}
volumes: {data: {}}
