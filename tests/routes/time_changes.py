"""time_changes.py SOCKET ROUNDS ADDRESS…: creates 10,000 routes, and times changes of one route until every node serves it.

A time runs from before the request to the manager until the last node's first response by the new route. The routes redirect, so that no
task takes part. The exit code is 1 if the median of a change of a service with one route is above 100 ms.
"""
import http.client
import json
import socket
import statistics
import sys
import time

manager_socket, rounds, *addresses = sys.argv[1:]


def call(method, path, body=None):
    manager = http.client.HTTPConnection("orch")
    manager.sock = socket.socket(socket.AF_UNIX)
    manager.sock.connect(manager_socket)
    manager.request(method, path, body, {"Content-Type": "application/json"})
    response = manager.getresponse()
    text = response.read()
    manager.close()
    if response.status >= 300:
        sys.exit(f"{method} {path}: {text.decode()}")
    return json.loads(text)


def spec(name, hosts):
    routes = [{"Host": host, "Schemes": "http", "Redirect": "shop.test"} for host in hosts]
    return json.dumps({
        "Name": name, "Mode": {"Replicated": {"Replicas": 0}}, "TaskTemplate": {"ContainerSpec": {"Image": "busybox:latest"}},
        "Orch": {"Routes": routes},
    })


def serves(node, host):
    try:
        node.request("GET", "/", headers={"Host": host})
        response = node.getresponse()
        response.read()
        return response.status == 301
    except OSError:
        node.close()
        return False


def await_route(host):
    end = time.monotonic() + 180
    for node in nodes:
        while not serves(node, host):
            if time.monotonic() > end:
                sys.exit(f"{node.host} does not serve {host}")
            time.sleep(0.001)


def time_changes(name, kept):
    times = []
    for number in range(int(rounds)):
        time.sleep(0.2)
        host = f"{name}-new{number}.test"
        version, body = call("GET", f"/services/{name}")["Version"]["Index"], spec(name, [*kept, host])
        began = time.monotonic()
        call("POST", f"/services/{name}/update?version={version}", body)
        await_route(host)
        times.append((time.monotonic() - began) * 1000)
    median = statistics.median(times)
    print(f"{rounds} changes of a service with {len(kept) + 1} route(s): median {median:.0f} ms, longest {max(times):.0f} ms")
    return median


nodes = [http.client.HTTPConnection(address, timeout=30) for address in addresses]
many = {f"many{service}": [f"site{service}-{number}.test" for number in range(1000)] for service in range(10)}
for service, names in {**many, "one": ["one.test"]}.items():
    call("POST", "/services/create", spec(service, names))
    await_route(names[-1])
print(f"{len(call('GET', '/orch/routes'))} routes on {len(nodes)} nodes")
is_fast = time_changes("one", []) <= 100
time_changes("many0", many["many0"][1:])
sys.exit(0 if is_fast else 1)
