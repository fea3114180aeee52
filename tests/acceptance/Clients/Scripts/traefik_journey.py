"""Traefik routes requests by the labels of containers and services. The first argument is the program."""
import os
import subprocess
import sys
import urllib.error
import urllib.request

from steps import equal, eventually, run, step

engine = os.environ["DOCKER_HOST"]
page = ["sh", "-c", "echo $0 > /index.html; exec httpd -f -p 80 -h /"]
traefik = None


def docker(*words):
    return subprocess.run(["docker", *words], capture_output=True, text=True, check=True, timeout=100).stdout.strip()


def ask(host):
    try:
        with urllib.request.urlopen(urllib.request.Request("http://127.0.0.1:8000/", headers={"Host": host}), timeout=10) as answer:
            return answer.read().decode().strip()
    except urllib.error.HTTPError as e:
        return e.code
    except OSError:
        return None


def serves(host, expected):
    eventually(f"{expected} from {host}", lambda: ask(host) == expected)


@step
def a_container_gets_its_host():
    global traefik
    docker("run", "-d", "--name", "shop", "--expose", "80", "--label", "traefik.enable=true", "--label", "traefik.http.routers.shop.rule=Host(`shop.test`)", "busybox", *page, "shop")
    docker("swarm", "init", "--advertise-addr", "up0")
    traefik = subprocess.Popen([sys.argv[1], "--entrypoints.web.address=127.0.0.1:8000", f"--providers.docker.endpoint={engine}", "--providers.docker.exposedbydefault=false",
                                f"--providers.swarm.endpoint={engine}", "--providers.swarm.exposedbydefault=false", "--providers.swarm.refreshseconds=1",
                                "--global.checknewversion=false", "--global.sendanonymoususage=false", "--log.level=INFO"], stdout=sys.stderr)
    serves("shop.test", "shop")
    equal(404, ask("other.test"))


@step
def a_started_container_is_seen_by_its_event():
    docker("run", "-d", "--name", "late", "--expose", "80", "--label", "traefik.enable=true", "--label", "traefik.http.routers.late.rule=Host(`late.test`)", "busybox", *page, "late")
    serves("late.test", "late")


@step
def a_stopped_container_is_taken_out():
    docker("rm", "-f", "late")
    serves("late.test", 404)


@step
def a_service_gets_its_host():
    docker("network", "create", "-d", "overlay", "--attachable", "mesh")
    docker("service", "create", "-d", "--name", "front", "--replicas", "2", "--network", "mesh", "--label", "traefik.enable=true",
           "--label", "traefik.http.routers.front.rule=Host(`front.test`)", "--label", "traefik.http.services.front.loadbalancer.server.port=80",
           "--label", "traefik.swarm.network=mesh", "busybox", *page, "front")
    serves("front.test", "front")


@step
def a_changed_label_moves_it():
    docker("service", "update", "-d", "--label-add", "traefik.http.routers.front.rule=Host(`new.test`)", "front")
    serves("new.test", "front")
    equal(404, ask("front.test"))


@step
def a_removed_service_is_taken_out():
    docker("service", "rm", "front")
    serves("new.test", 404)
    traefik.terminate()
    equal(0, traefik.wait(30))


run()
