"""What programs do daily with docker-py."""
import io
import json
import tarfile
import threading
import time
import urllib.request

import docker
from docker.types import (ConfigReference, EndpointSpec, Healthcheck, IPAMConfig, IPAMPool, LogConfig, Mount, Resources, RestartPolicy,
                          SecretReference, ServiceMode, UpdateConfig)

from steps import equal, eventually, run, step

client = docker.from_env()


def tar(**files):
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, text in files.items():
            info = tarfile.TarInfo(name)
            info.size = len(text)
            info.mtime = int(time.time())
            archive.addfile(info, io.BytesIO(text.encode()))
    buffer.seek(0)
    return buffer


def page(url):
    """None while no program of the service listens: only then does a task get traffic."""
    try:
        return urllib.request.urlopen(url, timeout=30).read()
    except OSError:
        return None


@step
def daemon_is_known():
    assert client.ping()
    assert client.version()["ApiVersion"]
    info = client.info()
    assert info["NCPU"] > 0 and info["MemTotal"] > 0 and info["OperatingSystem"] and info["Swarm"]["LocalNodeState"] == "inactive", info
    equal([], client.containers.list(all=True))
    assert client.df()["Images"] is not None


@step
def images_are_listed_and_tagged():
    image = client.images.get("busybox")
    equal(["busybox:latest"], image.tags)
    assert image.id.startswith("sha256:") and image.attrs["Size"] > 0 and image.labels == {}, image.attrs
    assert image.tag("shop/web", tag="1")
    equal(["busybox:latest", "shop/web:1"], sorted(client.images.get("shop/web:1").tags))
    equal([image.id], [i.id for i in client.images.list(name="shop/web")])
    assert image.history()[0]["Id"]
    client.images.remove("shop/web:1")
    equal(["busybox:latest"], client.images.get("busybox").tags)
    try:
        client.images.get("nowhere")
        raise AssertionError("an image that does not exist was found")
    except docker.errors.ImageNotFound:
        pass


@step
def an_image_is_built():
    files = tar(Dockerfile="FROM busybox\nARG who=nobody\nENV WHO=$who\nLABEL role=greeter\nCOPY note /note\nRUN cat /note\nCMD cat /note\n", note="hello\n")
    image, log = client.images.build(fileobj=files, custom_context=True, tag="greeter:1", buildargs={"who": "eve"}, labels={"by": "py"}, rm=True)
    equal(["greeter:1"], image.tags)
    equal({"role": "greeter", "by": "py"}, image.labels)
    text = "".join(line.get("stream", "") for line in log)
    assert "hello\n" in text and "Successfully tagged greeter:1" in text, text
    equal(b"hello\n", client.containers.run("greeter:1", remove=True))


@step
def a_failed_build_says_why():
    try:
        client.images.build(fileobj=io.BytesIO(b"FROM busybox\nRUN exit 3\n"))
        raise AssertionError("the build succeeded")
    except docker.errors.BuildError as e:
        assert "returned a non-zero code: 3" in str(e), e
        assert list(e.build_log)


@step
def an_image_is_saved_and_loaded():
    data = b"".join(client.images.get("greeter:1").save(named=True))
    client.images.remove("greeter:1")
    (image,) = client.images.load(data)
    equal(["greeter:1"], image.tags)


@step
def a_run_gives_its_output():
    equal(b"hi\n", client.containers.run("busybox", "echo hi", remove=True))
    equal(b"err\n", client.containers.run("busybox", ["sh", "-c", "echo out; echo err >&2"], stdout=False, stderr=True, remove=True))
    equal([b"1\n", b"2\n"], list(client.containers.run("busybox", "seq 2", stream=True, remove=True)))
    try:
        client.containers.run("busybox", "sh -c 'echo bad >&2; exit 7'", remove=True)
        raise AssertionError("the exit code was lost")
    except docker.errors.ContainerError as e:
        equal((7, b"bad\n"), (e.exit_status, e.stderr))


@step
def a_container_is_created_with_many_options():
    web = client.containers.run(
        "busybox", ["sh", "-c", "mkdir -p /www; echo page > /www/index.html; exec httpd -f -p 80 -h /www"], detach=True, name="web", hostname="web",
        environment={"A": "1"}, labels={"app": "shop"}, ports={"80/tcp": None}, mem_limit="64m", cpu_quota=50000, restart_policy={"Name": "on-failure", "MaximumRetryCount": 2},
        tmpfs={"/scratch": "size=1m"}, cap_drop=["NET_RAW"], ulimits=[docker.types.Ulimit(name="nofile", soft=512, hard=1024)], extra_hosts={"db": "10.9.8.7"},
        log_config=LogConfig(type=LogConfig.types.JSON, config={"max-size": "1m"}), init=True, sysctls={"net.core.somaxconn": "200"}, shm_size="8m", dns=["127.0.0.1"],
        healthcheck={"test": ["CMD", "wget", "-qO-", "http://127.0.0.1/"], "interval": 200000000, "timeout": 5000000000, "retries": 3})
    equal(("running", "web", {"app": "shop"}), (client.containers.get("web").status, web.name, web.labels))
    eventually("health", lambda: client.containers.get("web").attrs["State"]["Health"]["Status"] == "healthy")
    web.reload()
    host = web.attrs["HostConfig"]
    equal((64 << 20, 50000, 8 << 20, "on-failure"), (host["Memory"], host["CpuQuota"], host["ShmSize"], host["RestartPolicy"]["Name"]))
    port = web.ports["80/tcp"][0]["HostPort"]
    equal(b"page\n", urllib.request.urlopen(f"http://127.0.0.1:{port}/", timeout=30).read())
    equal(["busybox:latest"], web.image.tags)


@step
def commands_run_in_a_container():
    web = client.containers.get("web")
    # docker-py reads the answer's head through a buffer and the output beside it: the two must never arrive together.
    for _ in range(20):
        equal((0, b"web\n"), tuple(web.exec_run("hostname")))
    equal((3, b"oops\n"), tuple(web.exec_run(["sh", "-c", "echo oops >&2; exit 3"])))
    code, (out, err) = web.exec_run(["sh", "-c", "echo o; echo e >&2"], demux=True)
    equal((0, b"o\n", b"e\n"), (code, out, err))
    equal(b"/tmp www 5\n", web.exec_run(["sh", "-c", "echo $PWD $(whoami) $B"], workdir="/tmp", user="www", environment={"B": "5"}).output)
    equal(b"a\nb\n", b"".join(web.exec_run(["sh", "-c", "echo a; sleep 0.1; echo b"], stream=True).output))
    assert "10.9.8.7" in web.exec_run("cat /etc/hosts").output.decode()


@step
def a_socket_to_a_command_carries_both_ways():
    web = client.containers.get("web")
    started = client.api.exec_create(web.id, "cat", stdin=True, tty=True)
    socket = client.api.exec_start(started["Id"], socket=True, tty=True)
    stream = getattr(socket, "_sock", socket)
    stream.sendall(b"ping\n")
    stream.settimeout(30)
    got = b""
    while got.count(b"ping") < 2:
        got += stream.recv(100)
    client.api.exec_resize(started["Id"], height=30, width=90)
    assert client.api.exec_inspect(started["Id"])["Running"]
    stream.sendall(b"\x04")
    socket.close()
    eventually("the end of cat", lambda: client.api.exec_inspect(started["Id"])["ExitCode"] == 0)


@step
def output_is_read_and_followed():
    talker = client.containers.run("busybox", ["sh", "-c", "for i in 1 2 3; do echo line $i; sleep 0.1; done"], detach=True, name="talker")
    equal([b"line 1\n", b"line 2\n", b"line 3\n"], list(talker.logs(stream=True, follow=True)))
    equal({"StatusCode": 0}, {k: v for k, v in talker.wait().items() if k == "StatusCode"})
    equal(b"line 3\n", talker.logs(tail=1))
    assert talker.logs(timestamps=True, tail=1).endswith(b"Z line 3\n")
    equal(b"", talker.logs(since=int(time.time()) + 100))
    talker.reload()
    equal(("exited", 0), (talker.status, talker.attrs["State"]["ExitCode"]))
    talker.remove()


@step
def attaching_carries_input_and_output():
    echo = client.containers.create("busybox", "cat", stdin_open=True, name="echo")
    socket = echo.attach_socket(params={"stdin": 1, "stdout": 1, "stream": 1})
    echo.start()
    stream = getattr(socket, "_sock", socket)
    stream.sendall(b"hello\n")
    stream.settimeout(30)
    got = b""
    while len(got) < 14:
        got += stream.recv(100)
    equal(b"\x01\0\0\0\0\0\0\x06hello\n", got)
    socket.close()
    echo.remove(force=True)


@step
def files_are_copied():
    web = client.containers.get("web")
    assert web.put_archive("/tmp", tar(note="copied"))
    chunks, stat = web.get_archive("/tmp/note")
    equal(("note", 6), (stat["name"], stat["size"]))
    with tarfile.open(fileobj=io.BytesIO(b"".join(chunks))) as archive:
        equal(b"copied", archive.extractfile("note").read())
    assert {"Path": "/tmp/note", "Kind": 1} in web.diff(), web.diff()


@step
def use_of_the_host_is_measured():
    web = client.containers.get("web")
    once = web.stats(stream=False)
    assert once["memory_stats"]["usage"] > 0 and once["memory_stats"]["limit"] == 64 << 20, once["memory_stats"]
    assert once["cpu_stats"]["cpu_usage"]["total_usage"] > 0 and once["cpu_stats"]["online_cpus"] > 0 and once["precpu_stats"]["system_cpu_usage"] > 0, once
    assert once["networks"]["eth0"]["rx_bytes"] >= 0 and once["pids_stats"]["current"] > 0
    stream = web.stats(decode=True)
    assert next(stream)["name"] == "/web" and next(stream)["read"]
    stream.close()
    top = web.top(ps_args="-eo pid,comm")
    assert top["Titles"] == ["PID", "COMMAND"] and len(top["Processes"]) >= 2, top


@step
def a_container_is_changed_while_it_runs():
    web = client.containers.get("web")
    web.update(mem_limit="96m", memswap_limit="96m", cpu_shares=512)
    web.rename("site")
    web.pause()
    equal("paused", client.containers.get("site").status)
    web.unpause()
    web.reload()
    equal((96 << 20, 512, "site"), (web.attrs["HostConfig"]["Memory"], web.attrs["HostConfig"]["CpuShares"], web.name))
    web.restart(timeout=1)
    equal("running", client.containers.get("site").status)
    web.rename("web")


@step
def containers_are_filtered():
    equal(["web"], [c.name for c in client.containers.list(filters={"label": "app=shop", "status": "running"})])
    equal([], client.containers.list(filters={"name": "nobody"}))
    equal(["web"], [c.name for c in client.containers.list(all=True, filters={"ancestor": "busybox", "health": ["healthy", "starting"]})])
    equal(["web"], [c.attrs["Names"][0][1:] for c in client.containers.list(sparse=True, limit=1)])


@step
def an_image_is_made_from_a_container():
    image = client.containers.get("web").commit("snapshot", tag="1", changes="ENV NEW=yes", author="eve", message="a copy")
    assert "NEW=yes" in image.attrs["Config"]["Env"], image.attrs["Config"]
    equal(b"copied", client.containers.run("snapshot:1", "cat /tmp/note", remove=True))
    client.images.remove("snapshot:1")
    exported = b"".join(client.containers.get("web").export())
    with tarfile.open(fileobj=io.BytesIO(exported)) as archive:
        equal(b"copied", archive.extractfile("tmp/note").read())


@step
def volumes_keep_data():
    data = client.volumes.create("data", driver="local", labels={"keep": "yes"})
    equal(("data", {"keep": "yes"}), (data.name, data.attrs["Labels"]))
    client.containers.run("busybox", "sh -c 'echo kept > /data/note'", volumes={"data": {"bind": "/data", "mode": "rw"}}, remove=True)
    equal(b"kept\n", client.containers.run("busybox", "cat /data/note", mounts=[Mount("/data", "data", read_only=True)], remove=True))
    equal(["data"], [v.name for v in client.volumes.list(filters={"label": "keep=yes"})])
    user = client.containers.create("busybox", volumes=["data:/data"])
    try:
        data.remove()
        raise AssertionError("a volume in use was removed")
    except docker.errors.APIError as e:
        equal(409, e.status_code)
    user.remove()
    data.remove()
    equal([], client.volumes.list())


@step
def networks_connect_containers():
    pool = IPAMConfig(pool_configs=[IPAMPool(subnet="10.77.0.0/24", gateway="10.77.0.1")])
    net = client.networks.create("shop", driver="bridge", ipam=pool, labels={"for": "shop"}, internal=False, attachable=True, check_duplicate=True)
    equal("10.77.0.0/24", client.networks.get("shop").attrs["IPAM"]["Config"][0]["Subnet"])
    web = client.containers.get("web")
    net.connect(web, aliases=["www"], ipv4_address="10.77.0.9")
    equal(b"page\n", client.containers.run("busybox", "wget -qO- http://www/", network="shop", remove=True))
    net.reload()
    equal(["web"], [c.name for c in net.containers])
    web.reload()
    equal("10.77.0.9", web.attrs["NetworkSettings"]["Networks"]["shop"]["IPAddress"])
    net.disconnect(web)
    net.remove()
    equal([], client.networks.list(names=["shop"]))
    equal({"bridge", "host", "none"}, {n.name for n in client.networks.list()})


@step
def events_tell_what_happened():
    begin = int(time.time())
    seen = []
    events = client.events(decode=True, filters={"type": "container", "container": "brief"})
    reader = threading.Thread(target=lambda: seen.extend(zip((e["Action"] for e in events), range(5))), daemon=True)
    reader.start()
    client.containers.run("busybox", "true", name="brief", remove=True)
    reader.join(30)
    events.close()
    equal(["create", "start", "die", "destroy"], [a for a, _ in seen])
    past = [e["Action"] for e in client.events(since=begin, until=int(time.time()) + 1, decode=True, filters={"event": ["destroy"]})]
    assert "destroy" in past, past


@step
def a_container_ends_and_goes():
    web = client.containers.get("web")
    web.stop(timeout=1)
    web.reload()
    equal("exited", web.status)
    web.start()
    web.kill(signal="SIGKILL")
    equal(137, web.wait(condition="not-running")["StatusCode"])
    web.remove(v=True)
    try:
        client.containers.get("web")
        raise AssertionError("it is still there")
    except docker.errors.NotFound:
        pass


@step
def unused_things_are_pruned():
    client.containers.create("busybox", "true")
    client.networks.create("unused")
    client.volumes.create()
    assert len(client.containers.prune()["ContainersDeleted"]) == 1
    equal(["unused"], client.networks.prune()["NetworksDeleted"])
    assert len(client.volumes.prune()["VolumesDeleted"]) == 1
    assert client.images.prune(filters={"dangling": True})["SpaceReclaimed"] >= 0
    assert not client.containers.prune()["ContainersDeleted"]


@step
def a_cluster_is_made():
    node = client.swarm.init(advertise_addr="up0", task_history_retention_limit=3)
    assert node
    client.swarm.reload()
    assert client.swarm.attrs["JoinTokens"]["Worker"].startswith("SWMTKN-1-")
    (me,) = client.nodes.list(filters={"role": "manager"})
    equal(node, me.id)
    spec = me.attrs["Spec"]
    me.update({**spec, "Labels": {"disk": "fast"}})
    equal({"disk": "fast"}, client.nodes.get(node).attrs["Spec"]["Labels"])
    assert client.swarm.update(rotate_worker_token=True, task_history_retention_limit=4)


@step
def secrets_and_configs_are_kept():
    secret = client.secrets.create(name="password", data=b"s3cret", labels={"a": "b"})
    equal("password", client.secrets.get(secret.id).name)
    config = client.configs.create(name="motd", data=b"welcome")
    equal("motd", client.configs.get(config.id).name)
    equal(["password"], [s.name for s in client.secrets.list(filters={"name": "password"})])
    equal(["motd"], [c.name for c in client.configs.list()])


@step
def a_service_is_created():
    net = client.networks.create("mesh", driver="overlay", attachable=True)
    secret, config = client.secrets.list()[0], client.configs.list()[0]
    service = client.services.create(
        "busybox", ["sh", "-c", "mkdir /www; cat /run/secrets/password /motd > /www/index.html; echo up; exec httpd -f -p 80 -h /www"], name="front",
        env=["A=1"], labels={"app": "shop"}, container_labels={"in": "task"}, networks=["mesh"], mode=ServiceMode("replicated", replicas=2),
        secrets=[SecretReference(secret.id, "password")], configs=[ConfigReference(config.id, "motd", filename="/motd")],
        endpoint_spec=EndpointSpec(ports={8099: 80}), resources=Resources(mem_limit=64 << 20, cpu_limit=500000000), constraints=["node.labels.disk == fast"],
        restart_policy=RestartPolicy(condition="any", delay=100000000), update_config=UpdateConfig(parallelism=1, order="start-first", monitor=100000000),
        healthcheck=Healthcheck(test=["NONE"]), stop_grace_period=1000000000, init=True)
    equal("front", service.name)
    running = lambda: [t for t in service.tasks(filters={"desired-state": "running"}) if t["Status"]["State"] == "running"]
    eventually("two running tasks", lambda: len(running()) == 2)
    equal({1, 2}, {t["Slot"] for t in running()})
    eventually("its page", lambda: page("http://127.0.0.1:8099/") == b"s3cretwelcome")
    service.reload()
    equal(8099, service.attrs["Endpoint"]["Ports"][0]["PublishedPort"])
    assert net.id in [v["NetworkID"] for v in service.attrs["Endpoint"]["VirtualIPs"]]
    equal(b"up\n" * 2, b"".join(service.logs(stdout=True, stderr=True)))


@step
def a_service_is_changed():
    (service,) = client.services.list(filters={"name": "front"})
    assert service.scale(3)
    eventually("three tasks", lambda: len([t for t in service.tasks(filters={"desired-state": "running"}) if t["Status"]["State"] == "running"]) == 3)
    service.reload()
    service.update(image="busybox", env=["A=2"], mode=ServiceMode("replicated", replicas=1))
    service.reload()
    equal((["A=2"], 1), (service.attrs["Spec"]["TaskTemplate"]["ContainerSpec"]["Env"], service.attrs["Spec"]["Mode"]["Replicated"]["Replicas"]))
    equal(["sh", "-c"], service.attrs["Spec"]["TaskTemplate"]["ContainerSpec"]["Command"][:2])
    service.force_update()
    service.reload()
    equal(1, service.attrs["Spec"]["TaskTemplate"]["ForceUpdate"])
    eventually("the end of the update", lambda: (service.reload() or service.attrs.get("UpdateStatus", {}).get("State")) == "completed")


@step
def the_cluster_goes():
    client.services.get("front").remove()
    equal([], client.services.list())
    eventually("no container", lambda: not client.containers.list(all=True, ignore_removed=True))
    client.secrets.list()[0].remove()
    client.configs.list()[0].remove()
    eventually("the network to be free", lambda: client.networks.get("mesh").remove() is None)
    assert client.swarm.leave(force=True)
    equal("inactive", client.info()["Swarm"]["LocalNodeState"])


run()
