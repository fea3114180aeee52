"""Builds with BuildKit's own clients. The arguments are the programs docker, docker-buildx and docker-compose, and a docker of release 20.10."""
import http.server
import json
import os
import signal
import subprocess
import sys
import tarfile
import threading

from steps import equal, eventually, run, scratch, step

docker_program, buildx, compose, old_docker = sys.argv[1:]
folder = scratch("buildx")
os.environ["DOCKER_CONFIG"] = f"{folder}/client"
os.makedirs(f"{folder}/client/cli-plugins")
os.symlink(compose, f"{folder}/client/cli-plugins/docker-compose")
# conda-forge's buildx does not know its version, which compose wants to see.
with open(f"{folder}/client/cli-plugins/docker-buildx", "w") as file:
    file.write(f"""#!/bin/sh
[ "$1" != docker-cli-plugin-metadata ] || exec echo '{{"SchemaVersion":"0.1.0","Vendor":"Docker Inc.","Version":"v0.34.1"}}'
exec {buildx} "$@"
""")
os.chmod(f"{folder}/client/cli-plugins/docker-buildx", 0o755)


def write(name, text):
    path = os.path.join(folder, name)
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w") as file:
        file.write(text)
    return path


def call(*words, code=0, stdin=None, **variables):
    done = subprocess.run([docker_program, *words], cwd=folder, input=stdin, capture_output=True, timeout=100, env={**os.environ, **variables})
    text = done.stdout.decode(), done.stderr.decode()
    assert done.returncode == code, f"{' '.join(words)}: exit code {done.returncode}\n{text[0]}{text[1]}"
    return text


def docker(*words, **more):
    return call(*words, **more)[0]


def build(*words, **more):
    return call("build", "--progress", "plain", *words, **more)[1]


write("app/Dockerfile", """FROM busybox AS made
WORKDIR /made
COPY . .
ARG WHO=nobody
RUN echo made by $WHO | tee who
FROM scratch AS files
COPY --from=made /made/who /who
FROM busybox AS release
COPY --from=made /made /made
CMD ["cat", "/made/who"]
""")
write("app/.dockerignore", "*.log\n!kept.log\n")
for name in ("a.txt", "b.log", "kept.log", "deep/er/c.txt"):
    write(f"app/{name}", name)


@step
def an_image_is_built():
    text = build("-t", "app:1", "--build-arg", "WHO=eve", "--label", "tier=web", "--iidfile", "id", "--metadata-file", "facts", "app")
    assert "made by eve" in text and "[made 4/4] RUN" in text, text
    equal("made by eve\n", docker("run", "--rm", "app:1"))
    equal(["a.txt", "deep", "kept.log", "who"], [f for f in docker("run", "--rm", "app:1", "ls", "/made").split() if f != "Dockerfile"])
    equal("web", docker("inspect", "-f", "{{.Config.Labels.tier}}", "app:1").strip())
    equal(docker("inspect", "-f", "{{.Id}}", "app:1").strip(), open(f"{folder}/id").read())
    assert "containerimage.digest" in json.load(open(f"{folder}/facts"))


@step
def the_cache_is_used():
    assert "CACHED" in build("-t", "app:1", "--build-arg", "WHO=eve", "app")
    assert "CACHED" not in build("--no-cache", "--build-arg", "WHO=eve", "app")


@step
def a_failure_shows_the_lines():
    write("bad/Dockerfile", "FROM busybox\nRUN echo why; exit 3\n")
    text = build("bad", code=1)
    assert ">>> RUN echo why; exit 3" in text and "code: 3" in text, text
    write("bad/Dockerfile", "FROM busybox\nCOPI a b\nRUN\n")
    text = build("bad", code=1)
    assert "Dockerfile:2" in text and "Dockerfile:3" in text and ">>> COPI a b" in text, text


@step
def results_are_written_on_the_client():
    build("--target", "files", "--output", "out", "app")
    equal("made by nobody\n", open(f"{folder}/out/who").read())
    build("--target", "files", "--output", "type=tar,dest=files.tar", "app")
    equal(["who"], tarfile.open(f"{folder}/files.tar").getnames())
    for kind in ("docker", "oci"):
        build("-t", f"saved/{kind}", "--output", f"type={kind},dest={kind}.tar", "app")
        assert "index.json" in tarfile.open(f"{folder}/{kind}.tar").getnames()
    docker("load", "-i", "docker.tar")
    equal("made by nobody\n", docker("run", "--rm", "saved/docker"))


@step
def secrets_and_other_contexts_reach_the_steps():
    write("token", "hidden")
    write("more/extra.txt", "extra")
    write("parts/Dockerfile", """FROM start
RUN --mount=type=secret,id=token test "$(cat /run/secrets/token)" = hidden
RUN --mount=type=secret,id=word,env=WORD test "$WORD" = open
COPY --from=more extra.txt /extra.txt
""")
    build("-t", "parts", "--secret", "id=token,src=token", "--secret", "id=word,env=WORD", "--build-context", "more=more", "--build-context", "start=docker-image://busybox", "parts", WORD="open")
    equal("extra", docker("run", "--rm", "parts", "cat", "/extra.txt"))


@step
def files_of_other_systems_are_read_or_refused():
    for name in "saved", "named":
        write(f"{name}/key.pem", "private")
        write(f"{name}/.dockerignore", "# keys\r*.pem\r")
    with open(write("saved/Dockerfile", ""), "wb") as file:
        file.write("FROM busybox\r\nCOPY . /a\r\nCOPY --from=named . /b\r\nRUN test ! -e /a/key.pem -a ! -e /b/key.pem\r\n".encode("utf-16"))
    build("--build-context", "named=named", "saved")
    with open(f"{folder}/saved/.dockerignore", "wb") as file:
        file.write("clé.pem\n".encode("cp1252"))
    text = build("--build-context", "named=named", "saved", code=1)
    assert ".dockerignore is not valid text" in text, text


@step
def an_agent_is_forwarded():
    agent = subprocess.Popen(["ssh-agent", "-D", "-a", f"{folder}/agent"], stdout=subprocess.DEVNULL)
    try:
        eventually("the agent's socket", lambda: os.path.exists(f"{folder}/agent"))
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "eve@home", "-f", f"{folder}/key"], check=True)
        subprocess.run(["ssh-add", "-q", f"{folder}/key"], check=True, env={**os.environ, "SSH_AUTH_SOCK": f"{folder}/agent"})
        needed = ["/usr/bin/ssh-add"] + [w for w in subprocess.run(["ldd", "/usr/bin/ssh-add"], capture_output=True, text=True).stdout.split() if w.startswith("/")]
        subprocess.run(["cp", "-L", "--parents", *needed, write("ssh/passwd", "root:x:0:0::/:/bin/sh\n").removesuffix("/passwd")], check=True)
        write("ssh/Dockerfile", "FROM busybox\nCOPY . /\nCOPY passwd /etc/passwd\nRUN --mount=type=ssh ssh-add -l\n")
        assert "eve@home" in build("--ssh", f"default={folder}/agent", "ssh")
    finally:
        agent.kill()


@step
def standard_input_is_a_dockerfile_or_a_context():
    build("-t", "typed", "-", stdin=b"FROM busybox\nRUN echo typed > /typed\n")
    equal("typed\n", docker("run", "--rm", "typed", "cat", "/typed"))
    packed = subprocess.run(["tar", "-C", f"{folder}/app", "-c", "."], capture_output=True, check=True).stdout
    build("-t", "packed", "-", stdin=packed)
    equal("made by nobody\n", docker("run", "--rm", "packed"))


@step
def a_context_comes_from_the_network():
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), lambda *a: http.server.SimpleHTTPRequestHandler(*a, directory=f"{folder}/web"))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    os.makedirs(f"{folder}/web", exist_ok=True)
    subprocess.run(["tar", "-C", f"{folder}/app", "-czf", f"{folder}/web/app.tgz", "."], check=True)
    build("-t", "fetched", f"http://127.0.0.1:{server.server_port}/app.tgz")
    equal("made by nobody\n", docker("run", "--rm", "fetched"))


@step
def the_builder_is_described():
    assert "docker" in docker("buildx", "ls")
    text = docker("buildx", "inspect")
    assert "running" in text and "linux/" in text, text
    assert "Total:" in docker("buildx", "du")


@step
def a_file_of_builds_is_baked():
    write("docker-bake.hcl", """group "default" { targets = ["base", "next"] }
target "base" {
  context = "app"
  tags = ["baked/base"]
}
target "next" {
  dockerfile-inline = "FROM start\\nRUN cat /made/who > /copy"
  contexts = { start = "target:base" }
  tags = ["baked/next"]
}
""")
    docker("buildx", "bake", "--progress", "plain")
    equal("made by nobody\n", docker("run", "--rm", "baked/next", "cat", "/copy"))


@step
def the_client_of_2021_builds():
    def old(*words, code=0):
        done = subprocess.run([old_docker, "build", "--progress", "plain", *words], cwd=folder, capture_output=True, text=True, timeout=100, env={**os.environ, "DOCKER_BUILDKIT": "1"})
        equal((code, ""), (done.returncode, "" if done.returncode == code else done.stderr))
        return done.stderr

    assert "made by old" in old("-t", "old", "--build-arg", "WHO=old", "--secret", "id=token,src=token", "app")
    equal("made by old\n", docker("run", "--rm", "old"))
    old("--target", "files", "--output", "old-out", "app")
    assert os.path.exists(f"{folder}/old-out/who")
    assert "code: 3" in old("-f", write("old/Dockerfile", "FROM busybox\nRUN exit 3\n"), "old", code=1)


@step
def compose_builds():
    write("stack/compose.yml", "services:\n  web:\n    build: {context: ../app, args: {WHO: compose}}\n    image: composed\n")
    docker("compose", "-f", "stack/compose.yml", "build")
    equal("made by compose\n", docker("run", "--rm", "composed"))
    assert "made by compose" in "".join(call("compose", "-f", "stack/compose.yml", "up", "--build"))
    docker("compose", "-f", "stack/compose.yml", "down")


@step
def the_history_has_the_builds():
    docker("buildx", "history", "rm", "--all")
    build("--build-arg", "WHO=history", "--no-cache", "app")
    build("bad", code=1)
    failed, built = [json.loads(line) for line in docker("buildx", "history", "ls", "--format", "json").splitlines()]
    equal(("Error", "Completed"), (failed["status"], built["status"]))
    name = built["ref"].split("/")[-1]
    assert "made by history" in "".join(call("buildx", "history", "logs", name))
    shown = json.loads(docker("buildx", "history", "inspect", "--format", "json", name))
    equal(("completed", [{"Name": "WHO", "Value": "history"}]), (shown["Status"], shown["BuildArgs"]))
    docker("buildx", "history", "rm", name)
    equal(1, len(docker("buildx", "history", "ls", "--format", "json").splitlines()))


@step
def several_platforms_make_one_image():
    write("many/Dockerfile", "FROM --platform=$BUILDPLATFORM busybox AS made\nARG TARGETARCH\nRUN echo $TARGETARCH > /arch\nFROM scratch\nCOPY --from=made /arch /arch\n")
    text = build("--platform", "linux/amd64,linux/arm64", "-t", "many", "many")
    assert "[linux/arm64 made 2/2] RUN" in text, text
    equal("arm64", docker("image", "inspect", "--platform", "linux/arm64", "-f", "{{.Architecture}}", "many").strip())
    assert "linux/arm64" in docker("images", "--tree", "many")
    build("--platform", "linux/amd64,linux/arm64", "--output", "many-out", "many")
    equal("arm64\n", open(f"{folder}/many-out/linux_arm64/arch").read())
    write("emulated/Dockerfile", "FROM scratch\nCOPY . /\nRUN [\"/x\"]\n")
    assert "RUN needs linux/s390x" in build("--platform", "linux/s390x", "emulated", code=1)


@step
def an_interrupted_build_ends():
    write("long/Dockerfile", "FROM busybox\nRUN echo begins; sleep 98765\n")
    process = subprocess.Popen([docker_program, "build", "--progress", "plain", "long"], cwd=folder, stderr=subprocess.PIPE, text=True)
    for line in process.stderr:
        if line.endswith(" begins\n"):
            break
    process.send_signal(signal.SIGINT)
    process.stderr.read()
    assert process.wait(30) != 0
    eventually("the end of the step", lambda: "sleep 98765" not in subprocess.run(["ps", "-eo", "args"], capture_output=True, text=True).stdout)


@step
def the_cache_is_cleared():
    docker("buildx", "prune", "-f")
    assert "CACHED" not in build("--build-arg", "WHO=eve", "app")


@step
def a_folder_holds_the_cache():
    write("kept/Dockerfile", "FROM busybox AS made\nRUN echo computes; head -c 9000000 /dev/urandom > /data\nFROM busybox\nCOPY --from=made /data /data\n")
    words = ["-t", "kept", "--cache-from", "type=local,src=cache", "--cache-to", "type=local,dest=cache,mode=max", "kept"]
    assert " computes\n" in build(*words)
    first = docker("run", "--rm", "kept", "md5sum", "/data")
    docker("rmi", "kept")
    docker("buildx", "prune", "-f")
    text = build(*words)
    assert " computes\n" not in text, text
    equal(first, docker("run", "--rm", "kept", "md5sum", "/data"))


run()
