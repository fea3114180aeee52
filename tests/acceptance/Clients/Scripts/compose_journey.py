"""A developer's day with docker-compose. The first argument is the program, the second its major version."""
import json
import os
import subprocess
import sys
import urllib.request

from steps import equal, eventually, run, scratch, step

program, major = sys.argv[1], int(sys.argv[2])
folder = scratch("compose")
os.environ["COMPOSE_PROJECT_NAME"] = "journey"
if major == 1:
    os.environ["COMPOSE_API_VERSION"] = "1.44"  # it reads ContainerConfig of images, which Docker's API no longer has since 1.45
stack = """
version: "3.8"
services:
  db:
    image: busybox
    command: ["sh", "-c", "echo row > /data/table; touch /ready; echo db is up; exec httpd -f -p 5432 -h /data"]
    volumes: ["rows:/data"]
    networks: {back: {aliases: [database]}}
    stop_grace_period: 0s
    healthcheck: {test: ["CMD", "test", "-f", "/ready"], interval: 200ms, timeout: 5s, retries: 50}
  seed:
    image: busybox
    command: ["sh", "-c", "wget -qO /shared/seed http://database:5432/table"]
    volumes: ["shared:/shared"]
    networks: [back]
    depends_on: {db: {condition: service_healthy}}
  web:
    build: {context: ., args: {WHO: eve}}
    image: journey/web:1
    environment: {COLOUR: "${COLOUR:-blue}"}
    env_file: [web.env]
    ports: ["80"]
    volumes: ["shared:/shared:ro", "./pages:/pages:ro"]
    networks: [back, front]
    depends_on: {seed: {condition: service_completed_successfully}}
    stop_grace_period: 0s
    restart: unless-stopped
    labels: {tier: web}
  debug:
    image: busybox
    command: sleep 1000
    networks: [front]
    profiles: [debug]
    stop_grace_period: 0s
volumes: {rows: {}, shared: {labels: {kept: "no"}}}
networks: {back: {internal: true}, front: {}}
"""


def write(name, text):
    os.makedirs(os.path.dirname(os.path.join(folder, name)), exist_ok=True)
    with open(os.path.join(folder, name), "w") as file:
        file.write(text)


write("docker-compose.yml", stack)
write("Dockerfile", "FROM busybox\nARG WHO\nRUN echo made by $WHO > /who\nCMD [\"sh\", \"-c\", \"echo serving; exec httpd -f -p 80 -h /pages\"]\n")
write("web.env", "FROM_FILE=yes\n")
write("pages/index.html", "page\n")


def compose(*words, code=0, stdin=None, **variables):
    done = subprocess.run([program, *words], cwd=folder, input=stdin, capture_output=True, text=True, timeout=100, env={**os.environ, **variables})
    assert done.returncode == code, f"{' '.join(words)}: exit code {done.returncode}\n{done.stdout}{done.stderr}"
    return done.stdout


def docker(*words):
    return subprocess.run(["docker", *words], capture_output=True, text=True, check=True, timeout=100).stdout


def ids(service, *more):
    return compose("ps", "-q", *more, service).split()


@step
def the_file_is_checked():
    assert {"db", "seed", "web"} <= set(compose("config", "--services").split())
    assert "COLOUR: red" in compose("config", COLOUR="red")


@step
def an_image_is_built():
    compose("build")
    equal("made by eve\n", docker("run", "--rm", "journey/web:1", "cat", "/who"))
    compose("build", "--no-cache", "--build-arg", "WHO=bob", "web")
    equal("made by bob\n", docker("run", "--rm", "journey/web:1", "cat", "/who"))


@step
def everything_starts_in_order():
    compose("up", "-d")
    equal((1, 1), (len(ids("db")), len(ids("web"))))
    equal("row\n", compose("exec", "-T", "web", "cat", "/shared/seed"))


@step
def a_second_up_changes_nothing():
    before = ids("db") + ids("web")
    compose("up", "-d")
    equal(before, ids("db") + ids("web"))


@step
def the_published_port_is_found():
    address = compose("port", "web", "80").strip()
    equal(b"page\n", urllib.request.urlopen(f"http://127.0.0.1:{address.rsplit(':', 1)[1]}/", timeout=30).read())


@step
def containers_are_listed():
    listing = compose("ps")
    assert "web" in listing and "db" in listing, listing
    if major > 1:
        seen = [json.loads(line) for line in compose("ps", "--all", "--format", "json").splitlines()]
        equal([("db", "running", "healthy"), ("seed", "exited", ""), ("web", "running", "")], sorted((c["Service"], c["State"], c["Health"]) for c in seen))
        equal({80}, {p["TargetPort"] for c in seen if c["Service"] == "web" for p in c["Publishers"]})
        equal({"db", "web"}, set(compose("ps", "--services", "--filter", "status=running").split()))


@step
def commands_run_in_services():
    equal("blue yes\n", compose("exec", "-T", "web", "sh", "-c", "echo $COLOUR $FROM_FILE"))
    equal("typed", compose("exec", "-T", "web", "cat", stdin="typed"))
    compose("exec", "-T", "web", "sh", "-c", "exit 4", code=4)


@step
def one_off_commands_run():
    assert "row" in compose("run", "--rm", "-T", "--no-deps", "seed", "cat", "/shared/seed")
    compose("run", "--rm", "-T", "--no-deps", "-e", "A=1", "web", "sh", "-c", "exit $A", code=1)


@step
def output_is_read():
    log = compose("logs", "--no-color", "db", "web")
    assert "db is up" in log and "serving" in log, log
    assert "serving" in compose("logs", "--no-color", "--tail", "1", "-t", "web")


@step
def a_change_makes_one_new_container():
    before = ids("db"), ids("web")
    compose("up", "-d", COLOUR="green")
    equal(before[0], ids("db"))
    assert ids("web") != before[1]
    equal("green yes\n", compose("exec", "-T", "web", "sh", "-c", "echo $COLOUR $FROM_FILE"))


@step
def a_service_is_scaled():
    compose("up", "-d", "--scale", "web=3", "--no-recreate")
    equal(3, len(ids("web")))
    compose("up", "-d", "--scale", "web=1", "--no-recreate")
    equal(1, len(ids("web")))


@step
def a_profile_adds_its_service():
    compose("--profile", "debug", "up", "-d", "debug")
    equal(1, len(compose("--profile", "debug", "ps", "-q", "debug").split()))
    compose("--profile", "debug", "rm", "-s", "-f", "debug")


@step
def services_stop_start_pause_and_restart():
    for words in (["stop", "web"], ["start", "web"], ["pause", "db"], ["unpause", "db"], ["restart", "-t", "0", "web"], ["kill", "web"], ["up", "-d", "--no-deps", "web"]):
        compose(*words)
    equal("running", docker("inspect", "-f", "{{.State.Status}}", *ids("web")).strip())
    assert "httpd" in compose("top", "web")


@step
def files_are_copied():
    if major > 1:
        write("note", "copied")
        compose("cp", "note", "web:/tmp/note")
        equal("copied", compose("exec", "-T", "web", "cat", "/tmp/note"))
        compose("cp", "web:/tmp/note", "back")
        equal("copied", open(os.path.join(folder, "back")).read())


@step
def more_of_the_newer_commands_work():
    if major > 1:
        equal("journey", json.loads(compose("ls", "--format", "json"))[0]["Name"])
        assert "journey/web" in compose("images")
        assert "journey" in compose("stats", "--no-stream")
        compose("up", "-d", "--wait", "web")
        equal(["journey_rows", "journey_shared"], sorted(v.split()[-1] for v in compose("volumes", "--format", "{{.Name}}").splitlines()))
        compose("up", "-d", "--force-recreate", "--renew-anon-volumes", "web")


@step
def a_foreground_run_ends_with_its_service():
    write("job.yml", "services:\n  job: {image: busybox, command: [sh, -c, 'echo working; exit 6']}\n  side: {image: busybox, command: sleep 1000, stop_grace_period: 0s}\n")
    text = compose("-p", "job", "-f", "job.yml", "up", "--exit-code-from", "job", code=6)
    assert "working" in text, text
    compose("-p", "job", "-f", "job.yml", "down", "-t", "0")


@step
def all_of_it_goes():
    compose("down", "-v", "--rmi", "all", "--remove-orphans")
    equal("", docker("ps", "-aq", "--filter", "label=com.docker.compose.project=journey"))
    equal("", docker("volume", "ls", "-q"))
    equal(["bridge", "host", "none"], sorted(docker("network", "ls", "--format", "{{.Name}}").split()))


run()
