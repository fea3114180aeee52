"""Runs a journey's steps in their order, goes on after a wrong one, and prints one JSON line for each."""
import atexit
import json
import shutil
import tempfile
import time
import traceback

steps = []


def step(function):
    steps.append(function)
    return function


def run():
    for function in steps:
        wrong = None
        try:
            function()
        except Exception as e:
            lines = [f"{f.name}: {f.line}" for f in traceback.extract_tb(e.__traceback__) if f.filename.endswith("journey.py")]
            wrong = f"{type(e).__name__}: {e} ({lines[-1]})"
        print(json.dumps({"step": function.__name__, "wrong": wrong}), flush=True)


def scratch(name):
    """A new folder that is deleted with everything in it when the journey ends."""
    folder = tempfile.mkdtemp(prefix=f"orch-{name}-")
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    return folder


def eventually(what, ask, limit=300):
    end = time.monotonic() + limit
    while not (answer := ask()):
        assert time.monotonic() < end, f"{what} did not come true"
        time.sleep(0.1)
    return answer


def equal(expected, actual):
    assert expected == actual, f"expected {expected!r}, got {actual!r}"
