"""Prometheus finds what to measure in the engine and in the cluster. The first argument is the program."""
import json
import os
import subprocess
import sys
import urllib.parse
import urllib.request

from steps import equal, eventually, run, scratch, step

engine = os.environ["DOCKER_HOST"]
folder = scratch("prometheus")
job = "- job_name: {0}\n  scrape_interval: 1s\n  {1}:\n  - {{host: '{2}', refresh_interval: 1s{3}}}\n"
with open(f"{folder}/prometheus.yml", "w") as file:
    file.write("scrape_configs:\n" + job.format("containers", "docker_sd_configs", engine, ", filters: [{name: label, values: [measured=yes]}]")
               + "".join(job.format(role, "dockerswarm_sd_configs", engine, f", role: {role}, port: 80") for role in ("nodes", "services", "tasks")))
metrics = ["sh", "-c", "echo 'shop_orders_total 7' > /metrics; exec httpd -f -p 80 -h /"]
prometheus = None


def docker(*words):
    return subprocess.run(["docker", *words], capture_output=True, text=True, check=True, timeout=100).stdout.strip()


def ask(path, **query):
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:9090/api/v1/{path}?{urllib.parse.urlencode(query)}", timeout=10) as answer:
            return json.load(answer)["data"]
    except OSError:
        return None


def targets(name):
    return [t for t in (ask("targets") or {"activeTargets": []})["activeTargets"] if t["scrapePool"] == name]


def up(name, count):
    """The labels of the targets once so many of them answer."""
    def answering():
        good = [t["discoveredLabels"] for t in targets(name) if t["health"] == "up"]
        return good if len(good) == count else None
    try:
        return eventually(f"{count} of {name} up", answering)
    except AssertionError as e:
        raise AssertionError(f"{e}: {targets(name)}") from e


@step
def containers_are_found():
    global prometheus
    docker("run", "-d", "--name", "shop", "--label", "measured=yes", "--label", "com.shop/tier=web", "-p", "8095:80", "busybox", *metrics)
    docker("run", "-d", "--name", "other", "busybox", "sleep", "1000")
    prometheus = subprocess.Popen([sys.argv[1], f"--config.file={folder}/prometheus.yml", f"--storage.tsdb.path={folder}/data", "--web.listen-address=127.0.0.1:9090"],
                                  stdout=subprocess.DEVNULL, stderr=open(f"{folder}/log", "w"))
    (labels,) = up("containers", 1)
    equal(("/shop", "bridge", "bridge", "80", "8095", "web"), tuple(labels[f"__meta_docker_{n}"] for n in (
        "container_name", "container_network_mode", "network_name", "port_private", "port_public", "container_label_com_shop_tier")))


@step
def what_they_tell_is_kept():
    eventually("its number", lambda: (ask("query", query="shop_orders_total") or {"result": []})["result"])


@step
def a_removed_container_is_forgotten():
    docker("rm", "-f", "shop", "other")
    eventually("no target", lambda: not targets("containers"))


@step
def nodes_are_found():
    docker("swarm", "init", "--advertise-addr", "up0")
    names = ("availability", "role", "status", "manager_leader", "platform_os")
    found = lambda: [tuple(t["discoveredLabels"][f"__meta_dockerswarm_node_{n}"] for n in names) for t in targets("nodes")]
    eventually("the ready leader", lambda: found() == [("active", "manager", "ready", "true", "linux")])


@step
def tasks_are_found():
    docker("network", "create", "-d", "overlay", "mesh")
    docker("service", "create", "-d", "--name", "front", "--replicas", "2", "--network", "mesh", "--label", "tier=web", "--container-label", "in=task",
           "--publish", "published=8094,target=80", "busybox", *metrics)
    found = lambda: [t["discoveredLabels"] for t in targets("tasks") if t["discoveredLabels"].get("__meta_dockerswarm_task_state") == "running"]
    eventually("tasks with their published port", lambda: len({t["__meta_dockerswarm_task_id"] for t in found()}) == 2)
    labels = found()[0]
    equal(("front", "web", "running", "task", "replicated"), tuple(labels[f"__meta_dockerswarm_{n}"] for n in (
        "service_name", "service_label_tier", "task_desired_state", "container_label_in", "service_mode")))
    assert {"mesh", "ingress"} >= {t["__meta_dockerswarm_network_name"] for t in found()}


@step
def services_are_found():
    labels = [t["discoveredLabels"] for t in eventually("the service", lambda: targets("services"))]
    equal({("front", "replicated", "web")}, {tuple(t[f"__meta_dockerswarm_service_{n}"] for n in ("name", "mode", "label_tier")) for t in labels})
    assert "8094" in {t["__address__"].rsplit(":", 1)[1] for t in labels}, labels


@step
def the_log_has_no_complaint():
    prometheus.terminate()
    prometheus.wait(30)
    with open(f"{folder}/log") as file:
        equal([], [l for l in file if "level=error" in l and "not a swarm manager" not in l])


run()
