"""A client on the LAN: client.py TIMEOUT READY-FILE STOP-FILE ADDRESS...

Asks a route and a published port at each address until STOP-FILE exists, with new connections and on kept ones. Creates READY-FILE when
each has answered. Prints one line of JSON at the end: the requests, the failures, and the longest time without an answer in seconds.
"""
import http.client
import json
import os
import sys
import threading
import time

timeout, ready_file, stop_file, addresses = float(sys.argv[1]), sys.argv[2], sys.argv[3], sys.argv[4:]
kinds = [(address, port, keeps) for address in addresses for port, keeps in [(80, False), (80, True), (8080, False)]]
answers = {kind: [] for kind in kinds}
failures = []


def ask(kind):
    address, port, keeps = kind
    connection = http.client.HTTPConnection(address, port, timeout=timeout)
    while not os.path.exists(stop_file):
        try:
            connection.request("GET", "/", headers={"Host": "shop.test"})
            response = connection.getresponse()
            if response.read() != b"hello\n":
                raise http.client.HTTPException(f"status {response.status}")
            answers[kind].append(time.monotonic())
        except (OSError, http.client.HTTPException) as error:
            failures.append(f"{kind}: {error!r}")
            connection.close()
        if not keeps:
            connection.close()
        time.sleep(0.02)
    answers[kind].append(time.monotonic())


threads = [threading.Thread(target=ask, args=[kind]) for kind in kinds]
for thread in threads:
    thread.start()
while not all(answers.values()):
    time.sleep(0.05)
open(ready_file, "w").close()
for thread in threads:
    thread.join()
gaps = {kind: max([after - before for before, after in zip(times, times[1:])], default=0) for kind, times in answers.items()}
print(json.dumps({
    "requests": sum(len(times) - 1 for times in answers.values()) + len(failures), "failed": len(failures),
    "gap": round(max(gaps.values()), 2), "errors": sorted(set(failures)),
}))
