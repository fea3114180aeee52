"""Images go between the cluster's registry and other tools, in both directions. The argument is the host's address."""
import json
import os
import subprocess
import sys

from steps import equal, eventually, run, scratch, step

orch, address = os.environ["ORCH"], sys.argv[1]
folder = scratch("registry-tools")
os.environ["XDG_RUNTIME_DIR"] = folder
registry = f"{address}:5000"
servers = []


def said(*words, **variables):
    done = subprocess.run(words, cwd=folder, capture_output=True, text=True, timeout=100, env={**os.environ, **variables})
    assert done.returncode == 0, f"{' '.join(words)}: exit code {done.returncode}\n{done.stdout}{done.stderr}"
    return done.stdout.strip()


def skopeo(*words):
    return said("skopeo", "--insecure-policy", *words)


def buildah(*words):
    storage = ["--root", f"{folder}/buildah", "--runroot", f"{folder}/buildah-run", "--storage-driver", "vfs"]
    return said("buildah", *storage, *words, BUILDAH_ISOLATION="chroot")


def serve(name, port, more=""):
    """Starts Docker's registry on this host's loopback."""
    with open(f"{folder}/{name}.yml", "w") as file:
        file.write(f"""version: 0.1
log: {{level: error, accesslog: {{disabled: true}}}}
storage: {{filesystem: {{rootdirectory: {folder}/{name}}}}}
http: {{addr: "127.0.0.1:{port}", secret: test}}
{more}""")
    servers.append(subprocess.Popen(["docker-registry", "serve", f"{name}.yml"], cwd=folder, env={**os.environ, "SSL_CERT_FILE": f"{folder}/ca/ca.crt"}))
    eventually(f"registry {name}", lambda: subprocess.run(["curl", "-s", f"http://127.0.0.1:{port}/v2/"], capture_output=True).returncode == 0)


@step
def the_registry_is_switched_on_and_takes_a_login():
    said(orch, "swarm", "init", "--advertise-addr", address)
    said(orch, "registry", "enable")
    os.mkdir(f"{folder}/ca")
    with open(f"{folder}/ca/ca.crt", "w") as file:
        file.write(said(orch, "swarm", "ca"))
    global token
    token = said(orch, "registry", "token", "create", "--push", "ci").splitlines()[-1]
    eventually("an open port", lambda: subprocess.run(["curl", "-sk", f"https://{registry}/v2/"], capture_output=True).returncode == 0)
    skopeo("login", "--cert-dir", "ca", "-u", "ci", "-p", token, registry)


@step
def skopeo_pushes_lists_and_pulls():
    said(orch, "save", "-o", "busybox.tar", "busybox:latest")
    skopeo("copy", "--dest-cert-dir", "ca", "docker-archive:busybox.tar", f"docker://{registry}/tools/busybox:1")
    equal(["1"], json.loads(skopeo("list-tags", "--cert-dir", "ca", f"docker://{registry}/tools/busybox"))["Tags"])
    skopeo("copy", "--src-cert-dir", "ca", f"docker://{registry}/tools/busybox:1", "oci:layout:one")


@step
def an_image_that_umoci_changed_runs_here():
    said("umoci", "unpack", "--image", "layout:one", "bundle")
    with open(f"{folder}/bundle/rootfs/made", "w") as file:
        file.write("by umoci")
    said("umoci", "repack", "--image", "layout:two", "bundle")
    skopeo("copy", "--dest-cert-dir", "ca", "oci:layout:two", f"docker://{registry}/tools/umoci:2")
    equal("by umoci", said(orch, "run", "--rm", f"{registry}/tools/umoci:2", "cat", "/made"))


@step
def buildah_builds_on_an_image_of_the_registry_and_pushes_the_result():
    os.mkdir(f"{folder}/context")
    with open(f"{folder}/context/Dockerfile", "w") as file:
        file.write(f"FROM {registry}/tools/busybox:1\nRUN echo by buildah >/made\n")
    buildah("bud", "--cert-dir", "ca", "-t", f"{registry}/tools/buildah:3", "context")
    buildah("push", "--cert-dir", "ca", f"{registry}/tools/buildah:3")
    equal("by buildah", said(orch, "run", "--rm", f"{registry}/tools/buildah:3", "cat", "/made"))


@step
def images_go_to_dockers_registry_and_back():
    serve("peer", 5001)
    skopeo("copy", "--src-cert-dir", "ca", "--dest-tls-verify=false", f"docker://{registry}/tools/busybox:1", "docker://127.0.0.1:5001/there:1")
    skopeo("copy", "--dest-cert-dir", "ca", "--src-tls-verify=false", "docker://127.0.0.1:5001/there:1", f"docker://{registry}/tools/back:1")
    equal("back", said(orch, "run", "--rm", f"{registry}/tools/back:1", "echo", "back"))


@step
def dockers_registry_mirrors_the_clusters():
    serve("mirror", 5002, f'proxy: {{remoteurl: "https://{registry}", username: ci, password: {token}}}')
    skopeo("copy", "--src-tls-verify=false", "docker://127.0.0.1:5002/tools/busybox:1", "dir:mirrored")


@step
def the_clusters_registry_mirrors_dockers():
    said(orch, "registry", "mirror", "add", "127.0.0.1:5001", "--address", "http://127.0.0.1:5001")

    def arrives():
        subprocess.run([orch, "rmi", "127.0.0.1:5001/there:1"], capture_output=True)
        said(orch, "pull", "127.0.0.1:5001/there:1")
        return "127.0.0.1-5001/there:1" in said(orch, "registry", "ls", "-q")

    eventually("the image in the cluster", arrives)


run()
for server in servers:
    server.kill()
    server.wait()
