"""Uses a node's mount of a shared folder: client.py upload FOLDER STOP-FILE, or client.py count FOLDER ROUNDS."""

import fcntl
import json
import os
import socket
import sys
import time
from pathlib import Path


def upload(folder, stop):
    """Stores files as an upload does, and appends their names through a descriptor that stays open."""
    log = os.open(folder / "log", os.O_CREAT | os.O_WRONLY | os.O_APPEND)
    stored, errors, attempt = 0, [], 0
    while not Path(stop).exists():
        attempt += 1
        name = f"{socket.gethostname()}-{attempt}"
        try:
            with (folder / f"{name}.tmp").open("xb") as file:
                file.write(name.encode() * 1000)
            (folder / f"{name}.tmp").rename(folder / f"{name}.upload")
            os.write(log, f"{name}\n".encode())
            stored += 1
        except OSError as error:
            errors.append(str(error))
        time.sleep(0.02)
    print(json.dumps({"stored": stored, "errors": errors[:5]}))


def count(folder, rounds):
    """Raises two counters under locks: one in a file that is opened each time, and one in a file that stays open."""
    kept = os.open(folder / "fcntl", os.O_CREAT | os.O_RDWR)
    for _ in range(int(rounds)):
        opened = os.open(folder / "flock", os.O_CREAT | os.O_RDWR)
        fcntl.flock(opened, fcntl.LOCK_EX)
        increment(opened)
        os.close(opened)
        fcntl.lockf(kept, fcntl.LOCK_EX)
        increment(kept)
        fcntl.lockf(kept, fcntl.LOCK_UN)


def increment(descriptor):
    """Keeps the file's size, so that only its content shows the change."""
    os.pwrite(descriptor, b"%8d" % (int(os.pread(descriptor, 8, 0) or 0) + 1), 0)


{"upload": upload, "count": count}[sys.argv[1]](Path(sys.argv[2]), sys.argv[3])
