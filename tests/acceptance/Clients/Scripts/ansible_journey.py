"""Plays ansible_journey.yml and tells the outcome of its tasks as steps."""
import json
import os
import subprocess
import tempfile

here = os.path.dirname(os.path.abspath(__file__))
with tempfile.TemporaryDirectory(prefix="orch-ansible-") as folder:
    os.mkdir(f"{folder}/context")
    with open(f"{folder}/context/Dockerfile", "w") as file:
        file.write("FROM busybox\nARG WHO\nRUN echo made by $WHO\n")
    settings = {"ANSIBLE_STDOUT_CALLBACK": "ansible.posix.json", "ANSIBLE_LOCALHOST_WARNING": "0", "ANSIBLE_HOME": folder, "ANSIBLE_LOCAL_TEMP": folder,
                "ANSIBLE_REMOTE_TEMP": folder, "ANSIBLE_DUPLICATE_YAML_DICT_KEY": "ignore", "ANSIBLE_PYTHON_INTERPRETER": "/usr/bin/python3"}
    done = subprocess.run(["/usr/bin/ansible-playbook", "-i", "localhost,", "-e", f"folder={folder}", f"{here}/ansible_journey.yml"], capture_output=True, text=True,
                          env={**os.environ, **settings})

if not done.stdout.startswith("{"):
    raise SystemExit(done.stdout + done.stderr)
for task in json.loads(done.stdout)["plays"][0]["tasks"]:
    (result,) = task["hosts"].values()
    shown = {k: v for k, v in result.items() if k not in ("invocation", "container", "host_info", "swarm_facts")}
    print(json.dumps({"step": task["task"]["name"], "wrong": json.dumps(shown) if result.get("failed") else None}))
