"""The example in examples/monitoring watches a swarm, and every panel and alert has data. The arguments are the example's folder and promtool."""
import json
import os
import subprocess
import sys
import urllib.parse
import urllib.request

from steps import equal, eventually, run, step

example, promtool = sys.argv[1:]
orch = os.environ["ORCH"]


def ran(*words, **more):
    return subprocess.run(words, capture_output=True, text=True, timeout=300, **more)


def said(*words, **more):
    done = ran(*words, **more)
    assert done.returncode == 0, f"{words}: {done.stdout}{done.stderr}"
    return done.stdout


def fetch(path, port=9323):
    with urllib.request.urlopen(f"http://127.0.0.1:{port}{path}", timeout=10) as answer:
        return answer.read().decode()


def query(text):
    """Labels and value of each result; none while Prometheus does not answer yet."""
    try:
        answer = fetch(f"/api/v1/query?{urllib.parse.urlencode({'query': text})}", 9090)
    except OSError:
        return []
    return [(r["metric"], r["value"][1]) for r in json.loads(answer)["data"]["result"]]


@step
def the_stack_is_deployed():
    said("docker", "swarm", "init", "--advertise-addr", "up0")
    said(orch, "stack", "deploy", "-c", f"{example}/monitoring.yml", "monitoring")


@step
def prometheus_finds_the_node():
    eventually("a node that answers", lambda: [value for _, value in query('up{job="orch"}')] == ["1"])


@step
def services_with_the_label_are_measured():
    said("docker", "service", "create", "-d", "--name", "shop", "--label", "prometheus.port=80", "--network", "measured", "--health-cmd", "true", "--health-interval", "1s",
         "busybox", "sh", "-c", "echo 'shop_orders_total 7' > /metrics; exec httpd -f -p 80 -h /")
    eventually("its number", lambda: [(of["service"], of["instance"], value) for of, value in query("shop_orders_total")] == [("shop", "shop.1", "7")])


@step
def every_query_has_data():
    check = lambda: ran(f"{example}/check")
    eventually("data for every panel and alert", lambda: check().returncode == 0)
    print(check().stdout)


@step
def names_and_units_follow_prometheus():
    # What Docker has, too, keeps its names: some gauges there end in _total.
    lint = ran(promtool, "check", "metrics", input=fetch("/metrics"))
    equal([], [l for l in (lint.stdout + lint.stderr).splitlines() if not l.startswith(("swarm_manager_", "engine_daemon_", "process_", "dotnet_"))])


@step
def load_balancers_get_a_sentence():
    equal("ready\n", fetch("/readyz"))
    assert fetch("/healthz").endswith(" runs\n")


run()
