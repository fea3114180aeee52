"""Uses a node's mount of a shared folder: client.py upload FOLDER STOP-FILE, count FOLDER ROUNDS, or interrupt FOLDER ROUNDS."""

import ctypes
import fcntl
import json
import os
import signal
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
    """As PHP does with a session: it reads as much as the file's size says, and empties the file before it writes."""
    number = int(os.pread(descriptor, os.fstat(descriptor).st_size, 0) or 0)
    os.ftruncate(descriptor, 0)
    os.pwrite(descriptor, b"%8d" % (number + 1), 0)


def interrupt(folder, rounds):
    """Lets 67 processes wait for one lock. The clock signals them at the same instants as those of other nodes."""
    signal.signal(signal.SIGALRM, lambda *_: None)
    reader, writer = os.pipe()
    for _ in range(67):
        if os.fork() == 0:
            try:
                os.write(writer, bytes(wait_for_lock(folder) for _ in range(int(rounds))))
            finally:
                os._exit(0)
    os.close(writer)
    results = os.fdopen(reader, "rb").read()
    print(json.dumps({name: results.count(number) for number, name in enumerate(["interrupted", "granted", "wrong"])}))


def wait_for_lock(folder, period=0.5):
    """A holder keeps the lock until its signal, so that its unlock races with the others' interrupts."""
    lock = os.open(folder / "lock", os.O_CREAT | os.O_RDWR)
    signal.setitimer(signal.ITIMER_REAL, period - time.time() % period + 0.001, period)
    is_granted = ctypes.CDLL(None).flock(lock, fcntl.LOCK_EX) == 0
    try:
        if is_granted:
            (folder / "holder").mkdir()
            signal.pause()
            (folder / "holder").rmdir()
            fcntl.flock(lock, fcntl.LOCK_UN)
    except OSError:
        return 2
    return int(is_granted)  # the file stays open, so a lock that an interrupted call has left would block all


{"upload": upload, "count": count, "interrupt": interrupt}[sys.argv[1]](Path(sys.argv[2]), sys.argv[3])
