#!/usr/bin/env python3
"""Tries every source with every target and kind of address, and compares each result with a model of the manual's rules.

    matrix.py deploy OFFICE LAN ORCH…   deploys production, staging, monitoring and a preview
    matrix.py inside ORCH…              connects from every task
    matrix.py outside office|stranger NODE-ADDRESS…   connects from this machine

The exit code is 1 if a result differs. PATIENCE is the number of seconds after which a connection counts as refused.
PAUSE is the number of seconds between the tries that the API and staging make by themselves.
"""
import collections
import concurrent.futures
import json
import os
import pathlib
import subprocess
import sys
import urllib.request

PATIENCE = os.environ.get("PATIENCE", "5")
PAUSE = os.environ.get("PAUSE", "0.2")

# The model: each service's networks, port, and the services that it admits (None: all).
SERVICES = {
    "prod_db": ({"prod_back", "watch"}, 5432, {"prod_api", "monitoring_prometheus"}),
    "prod_api": ({"prod_back", "watch"}, 80, {"monitoring_prometheus"}),
    "prod_web": ({"prod_back"}, 80, None),
    "prod_cache": ({"prod_back"}, 6379, None),
    "prod_mail": ({"prod_back"}, 80, {"pr-1_api"}),
    "prod_metrics": ({"prod_back"}, 80, None),
    "staging_api": ({"watch"}, 80, None),
    "monitoring_prometheus": ({"watch"}, 80, None),
    "pr-1_api": ({"pr-1_watch"}, 80, None),
}

# The clients of each port on a node. 80 is the proxy's, which has a route to prod_api.
PORTS = {
    15432: {"office"},
    9100: {"office"},
    6379: {"office", "container"},
    8080: {"office", "stranger", "container"},
    8025: {"office", "stranger", "container", "preview"},
    80: {"office", "stranger", "container", "preview"},
}

# Staging keeps trying every address of production's database, so that a moment in which one is open shows in its log.
INTRUDER = """httpd -h /etc; while :; do for name in prod_db $$(nslookup tasks.starting.prod_db. | awk '/^Address: .*\\./ {print $$2}')
 $$(nslookup tasks.prod_db. | awk '/^Address: .*\\./ {print $$2}'); do
 (timeout 1 wget -qO /dev/null $$name:5432/hostname 2>/dev/null && echo answered || echo failed) & done; sleep """.replace("\n", "")
INTRUDER += f"{PAUSE}; done"


def run(*words, text=None, attempts=1, **variables):
    for _ in range(attempts):
        done = subprocess.run(words, input=text, capture_output=True, text=True, env=os.environ | variables, check=False)
        if done.returncode == 0:
            return done.stdout
    sys.exit(f"{' '.join(words)[:300]}: {done.stdout}{done.stderr}")


def deploy(office, lan, *orch):
    def stack(name, service, command, *flags):
        server = {"image": "busybox:latest", "init": True, "command": ["sh", "-c", command], "networks": ["watch"]}
        file = {"services": {service: server}, "networks": {"watch": {"external": True}}}
        run(*orch, "stack", "deploy", "--resolve-image", "never", "-c", "-", *flags, name, text=json.dumps(file))

    run(*orch, "network", "create", "--driver", "overlay", "--ipv6", "watch")
    stack("monitoring", "prometheus", "httpd -f -h /etc")
    stack("staging", "api", INTRUDER)
    production = pathlib.Path(__file__).with_name("production.yml").read_text()
    flags = ["--resolve-image", "never", "-c", "-", "prod"]
    print(run(*orch, "stack", "deploy", *flags, text=production, OFFICE=office, LAN=lan, PATIENCE=PATIENCE, PAUSE=PAUSE))
    stack("pr-1", "api", "httpd -f -h /etc", "--expire", "1d")
    return []


def admits(source, target, network):
    allowed = SERVICES[target][2]
    return network in SERVICES[source][0] and (allowed is None or source == target or source in allowed)


def url(address, port):
    address = address.split("/")[0]
    return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"


def family(address):
    return "IPv6" if ":" in address else "IPv4"


def inside(*orch):
    def inspect(*words):
        return json.loads(run(*orch, *words))

    services = {one["ID"]: one for one in inspect("service", "inspect", *SERVICES)}
    ids = run(*orch, "service", "ps", "-q", "--filter", "desired-state=running", *SERVICES).split()
    tasks = [(services[task["ServiceID"]]["Spec"]["Name"], task) for task in inspect("inspect", *ids)]
    networks = {one["Network"]["ID"]: one["Network"] for _, task in tasks for one in task["NetworksAttachments"]}
    names = {key: network["Spec"]["Name"] for key, network in networks.items()}
    nodes = inspect("node", "inspect", *run(*orch, "node", "ls", "-q").split())
    active = {node["ID"] for node in nodes if node["Spec"]["Availability"] == "active"}

    def targets(source, own):
        for service in services.values():
            name = service["Spec"]["Name"]
            shared = SERVICES[source][0] & SERVICES[name][0]
            yield "name", f"{name}:{SERVICES[name][1]}", any(admits(source, name, network) for network in shared)
            for one in service["Endpoint"]["VirtualIPs"]:
                if one["NetworkID"] in names:
                    kind, is_open = f"virtual {family(one['Addr'])}", admits(source, name, names[one["NetworkID"]])
                    yield kind, url(one["Addr"], SERVICES[name][1]), is_open
        for name, task in tasks:
            place = "same node" if task["NodeID"] == own["NodeID"] else "other node"
            for one in task["NetworksAttachments"]:
                for address in one["Addresses"]:
                    is_open = admits(source, name, one["Network"]["Spec"]["Name"])
                    yield f"task {family(address)}, {place}", url(address, SERVICES[name][1]), is_open
        client = "preview" if source.startswith("pr-") else "container"
        gateway = own["NetworksAttachments"][0]["Network"]["IPAMOptions"]["Configs"][0]["Gateway"]
        for port, clients in PORTS.items():
            yield "gateway", url(gateway, port), client in clients
            for node in nodes:
                kind = "own node" if node["ID"] == own["NodeID"] else "other node"
                yield kind, url(node["Status"]["Addr"], port), client in clients and (port != 9100 or node["ID"] in active)

    def connect(source, task):
        tried = list(targets(source, task))
        script = f'for to; do timeout {PATIENCE} wget -qO /dev/null --header "Host: api.shop.test" "http://$to/hostname" && echo "$to" & done'
        command = ["sh", "-c", script + "; wait", "sh", *[to for _, to, _ in tried]]
        reached = run(*orch, "exec", task["ID"], *command, attempts=5).split()  # an emulated node may be late for an exec
        return [(source, kind, to, is_open, to in reached) for kind, to, is_open in tried]

    return [result for source, task in tasks for result in connect(source, task)]


def outside(client, *addresses):
    def connect(address, port):
        request = urllib.request.Request(f"http://{url(address, port)}/hostname", headers={"Host": "api.shop.test"})
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=int(PATIENCE)):
                is_reached = True
        except OSError:
            is_reached = False
        return client, f"node {family(address)}", url(address, port), client in PORTS[port], is_reached

    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        return list(pool.map(lambda one: connect(*one), [(address, port) for address in addresses for port in PORTS]))


def main():
    results = {"deploy": deploy, "inside": inside, "outside": outside}[sys.argv[1]](*sys.argv[2:])
    counts = collections.Counter((kind, is_open) for _, kind, _, is_open, is_reached in results if is_open == is_reached)
    for kind in sorted({kind for kind, _ in counts}):
        print(f"{kind:24} {counts[kind, True]:4} open {counts[kind, False]:4} closed")
    wrong = [result for result in results if result[3] != result[4]]
    for source, kind, to, is_open, _ in wrong:
        print(f"WRONG: {source} to {to} ({kind}) should be {'open' if is_open else 'closed'}")
    print(f"{len(results) - len(wrong)} as the model, {len(wrong)} not")
    sys.exit(1 if wrong else 0)


main()
