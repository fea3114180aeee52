# 'noisy' writes its log as fast as it can, without a limit. When the disk is 90% full, that log loses its oldest lines and says so.
# Both tasks run on, and 'quiet' loses no line. Try it on a node with a small disk:
#   orch stack deploy -c examples/stacks/noisy.yml logs
#   orch service logs logs_noisy 2>&1 >/dev/null
services:
  noisy:
    image: busybox:latest
    init: true
    command: ["yes", "the same complaint, again and again and again and again and again and again and again"]
    logging: {driver: json-file, options: {max-size: "-1"}}
  quiet:
    image: busybox:latest
    init: true
    command: ["sh", "-c", "i=0; while sleep 0.2; do echo $$((i += 1)); done"]
