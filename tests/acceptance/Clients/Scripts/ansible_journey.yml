# What playbooks do daily with community.docker. Every task is a step; failed_when says what its result must be. "Again" asks for the same once more, which
# must change nothing.
- hosts: localhost
  connection: local
  gather_facts: false
  ignore_errors: true
  vars:
    web: &web
      name: web
      image: busybox
      command: ["sh", "-c", "echo page > /index.html; exec httpd -f -p 80 -h /"]
      env: {A: "1", B: "yes"}
      labels: {app: shop}
      published_ports: ["8097:80"]
      volumes: ["data:/data", "/tmp:/host:ro"]
      networks: [{name: shop, aliases: [www], ipv4_address: 10.79.0.9}]
      networks_cli_compatible: true
      restart_policy: unless-stopped
      memory: 64M
      cpus: 0.5
      capabilities: [NET_ADMIN]
      ulimits: ["nofile:512:1024"]
      etc_hosts: {db: 10.9.8.7}
      init: true
      stop_timeout: 1
      log_driver: json-file
      log_options: {max-size: 1m}
      healthcheck: {test: ["CMD", "true"], interval: 1s, timeout: 5s, retries: 3, start_period: 0s}
    front: &front
      name: front
      image: busybox
      command: ["sh", "-c", "cat /run/secrets/password /motd > /index.html; exec httpd -f -p 80 -h /"]
      replicas: 2
      env: {A: "1"}
      labels: {app: shop}
      container_labels: {in: task}
      networks: [mesh]
      publish: [{published_port: 8096, target_port: 80, protocol: tcp, mode: ingress}]
      limits: {cpus: 0.5, memory: 64M}
      restart_config: {condition: any, delay: 100ms, max_attempts: 5}
      update_config: {parallelism: 1, delay: 0s, order: start-first, failure_action: rollback, monitor: 1s}
      placement: {constraints: ["node.labels.disk == fast"]}
      secrets: [{secret_name: password, filename: password, uid: "0", gid: "0", mode: 0444}]
      configs: [{config_name: motd, filename: /motd, uid: "0", gid: "0", mode: 0444}]
      init: true
      stop_grace_period: 1s
  tasks:
    - name: the host is known
      community.docker.docker_host_info: {images: true, networks: true, disk_usage: true}
      register: host
      failed_when: host.host_info.OSType != 'linux' or host.images | length != 1 or host.networks | length != 3
    - name: an image is tagged
      community.docker.docker_image: {name: busybox, repository: "shop/web:1", source: local}
      register: tagged
      failed_when: tagged is failed or tagged is not changed
    - name: an image is built
      community.docker.docker_image: {name: "greeter:1", source: build, build: {path: "{{ folder }}/context", args: {WHO: eve}, pull: false}}
      register: built
      failed_when: built is failed or "made by eve" not in built.stdout or built.image.RepoTags != ["greeter:1"]
    - name: an image is saved
      community.docker.docker_image: {name: "greeter:1", source: local, archive_path: "{{ folder }}/greeter.tar"}
    - name: an image is removed
      community.docker.docker_image: {name: "greeter:1", state: absent}
      register: removed
      failed_when: removed is failed or removed is not changed
    - name: an image is loaded
      community.docker.docker_image_load: {path: "{{ folder }}/greeter.tar"}
      register: loaded
      failed_when: loaded is failed or loaded.image_names != ["greeter:1"]
    - name: a network is made
      community.docker.docker_network: &shop {name: shop, ipam_config: [{subnet: 10.79.0.0/24, gateway: 10.79.0.1}], labels: {for: shop}}
    - name: the network again
      community.docker.docker_network: *shop
      register: again
      failed_when: again is failed or again is changed
    - name: a volume is made
      community.docker.docker_volume: &data {name: data, labels: {keep: "yes"}}
    - name: the volume again
      community.docker.docker_volume: *data
      register: again
      failed_when: again is failed or again is changed
    - name: a container is started
      community.docker.docker_container: *web
      register: started
      failed_when: started is failed or started.container.State.Status != "running" or started.container.NetworkSettings.Networks.shop.IPAddress != "10.79.0.9"
    - name: the container again
      community.docker.docker_container: *web
      diff: true
      register: again
      failed_when: again is failed or again is changed
    - name: its page is served
      ansible.builtin.uri: {url: "http://127.0.0.1:8097/", return_content: true}
      register: page
      failed_when: page.content != "page\n"
    - name: a command runs in it
      community.docker.docker_container_exec: {container: web, command: "sh -c 'cat; echo $A; exit 3'", stdin: typed}
      register: ran
      failed_when: ran.rc != 3 or ran.stdout != "typed\n1"
    - name: a file is copied into it
      community.docker.docker_container_copy_into: &copy {container: web, container_path: /tmp/note, content: copied, mode: 0600}
    - name: the file again
      community.docker.docker_container_copy_into: *copy
      register: again
      failed_when: again is failed or again is changed
    - name: a changed container is made anew
      community.docker.docker_container: {<<: *web, env: {A: "2"}}
      register: changed
      failed_when: changed is failed or changed is not changed or "A=2" not in changed.container.Config.Env
    - name: output of a container in the foreground
      community.docker.docker_container: {name: job, image: busybox, command: "sh -c 'echo done; exit 0'", detach: false, cleanup: true}
      register: job
      failed_when: job is failed or job.container.Output != "done\n"
    - name: a container goes
      community.docker.docker_container: {name: web, state: absent, force_kill: true}
    - name: unused things are pruned
      community.docker.docker_prune: {containers: true, networks: true, volumes: true, images: true, images_filters: {dangling: true}}
      register: pruned
      failed_when: pruned is failed or pruned.networks != ["shop"]
    - name: a cluster is made
      community.docker.docker_swarm: &swarm {state: present, advertise_addr: up0, task_history_retention_limit: 3, labels: {team: shop}}
      register: swarm
      failed_when: swarm is failed or not swarm.swarm_facts.JoinTokens.Worker.startswith("SWMTKN-1-")
    - name: the cluster again
      community.docker.docker_swarm: *swarm
      register: again
      failed_when: again is failed or again is changed
    - name: nodes are listed
      community.docker.docker_swarm_info: {nodes: true, tasks: true, services: true}
      register: nodes
      failed_when: nodes is failed or nodes.nodes[0].Status != "ready" or nodes.nodes[0].ManagerStatus != "Leader"
    - name: a node is labelled
      community.docker.docker_node: {hostname: "{{ nodes.nodes[0].ID }}", labels: {disk: fast}}
      register: labelled
      failed_when: labelled is failed or labelled.node.Spec.Labels != {"disk":"fast"}
    - name: a secret is made
      community.docker.docker_secret: &password {name: password, data: s3cret}
    - name: the secret again
      community.docker.docker_secret: *password
      register: again
      failed_when: again is failed or again is changed
    - name: a config is made
      community.docker.docker_config: {name: motd, data: welcome}
    - name: an overlay network is made
      community.docker.docker_network: {name: mesh, driver: overlay, attachable: true}
    - name: a service is made
      community.docker.docker_swarm_service: *front
      register: made
      failed_when: made is failed or made.swarm_service.replicas != 2
    - name: the service again
      community.docker.docker_swarm_service: *front
      register: again
      failed_when: again is failed or again is changed
    - name: its page is served by the cluster
      ansible.builtin.uri: {url: "http://127.0.0.1:8096/", return_content: true}
      register: page
      until: page.content | default('') == "s3cretwelcome"
      retries: 60
      delay: 0.2
    - name: a service is scaled
      community.docker.docker_swarm_service: {<<: *front, replicas: 1}
      register: scaled
      failed_when: scaled is failed or scaled.changes != ["replicas"]
    - name: a service is inspected
      community.docker.docker_swarm_service_info: {name: front}
      register: info
      failed_when: info is failed or info.service.Spec.Mode.Replicated.Replicas != 1
    - name: a service goes
      community.docker.docker_swarm_service: {name: front, state: absent}
    - name: the cluster goes
      community.docker.docker_swarm: {state: absent, force: true}
