"""Images that cosign signed, on a host that demands signatures. The argument is cosign's path."""
import json
import os
import shutil
import subprocess
import sys

from steps import equal, eventually, run, scratch, step

orch, cosign = os.environ["ORCH"], sys.argv[1]
folder = scratch("signatures")
registry = "127.0.0.1:5003"
os.environ |= {"HOME": folder, "COSIGN_PASSWORD": "", "NO_COLOR": "1"}


def ran(*words):
    return subprocess.run(words, cwd=folder, capture_output=True, text=True, timeout=100)


def said(*words):
    done = ran(*words)
    assert done.returncode == 0, f"{' '.join(words)}: exit code {done.returncode}\n{done.stdout}{done.stderr}"
    return done.stdout.strip()


def pushed(name):
    """Pushes busybox under this name; the answer names it by its digest."""
    said(orch, "tag", "busybox:latest", f"{registry}/{name}")
    said(orch, "push", f"{registry}/{name}")
    said(orch, "rmi", f"{registry}/{name}")
    digest = said("skopeo", "inspect", "--tls-verify=false", "--format", "{{.Digest}}", f"docker://{registry}/{name}")
    return f"{registry}/{name.split(':')[0]}@{digest}"


def sign(image, key="ours", *more):
    """Signs without any service of Sigstore's."""
    said(cosign, "sign", "--yes", "--key", f"{key}.key", "--tlog-upload=false", "--use-signing-config=false", *more, image)


def refused(name):
    done = ran(orch, "pull", f"{registry}/{name}")
    assert done.returncode != 0 and "is not signed by a key in /etc/orch/trust.d" in done.stderr, done


def runs(name):
    said(orch, "pull", f"{registry}/{name}")
    equal("signed", said(orch, "run", "--rm", f"{registry}/{name}", "echo", "signed"))


@step
def an_image_without_a_signature_is_refused():
    for key in ("ours", "theirs"):
        said(cosign, "generate-key-pair", "--output-key-prefix", key)
    trusted = f"/etc/orch/trust.d/{registry}"
    os.makedirs(trusted)
    shutil.copy(f"{folder}/ours.pub", trusted)
    global plain
    plain = pushed("plain:1")
    refused("plain:1")


@step
def a_signature_by_another_key_does_not_count():
    sign(plain, "theirs")
    refused("plain:1")


@step
def a_signed_list_of_packages_is_no_signature_of_the_image():
    with open(f"{folder}/packages.json", "w") as file:
        json.dump({"packages": []}, file)
    said(cosign, "attest", "--yes", "--key", "ours.key", "--tlog-upload=false", "--use-signing-config=false", "--predicate", "packages.json",
         "--type", "https://example.com/packages", plain)
    refused("plain:1")


@step
def a_bundle_as_cosign_3_writes_it_counts():
    sign(plain)
    runs("plain:1")


@step
def a_signature_as_cosign_2_writes_it_counts():
    sign(pushed("older:1"), "ours", "--new-bundle-format=false")
    runs("older:1")


# The host's own mount namespace: nobody else sees these settings.
for part in ("upper", "work"):
    os.mkdir(f"{folder}/{part}")
said("mount", "-t", "overlay", "overlay", "-o", f"lowerdir=/etc,upperdir={folder}/upper,workdir={folder}/work", "/etc")
with open(f"{folder}/registry.yml", "w") as file:
    file.write(f"""version: 0.1
log: {{level: error, accesslog: {{disabled: true}}}}
storage: {{filesystem: {{rootdirectory: {folder}/registry}}}}
http: {{addr: "{registry}", secret: test}}""")
server = subprocess.Popen(["docker-registry", "serve", "registry.yml"], cwd=folder)
try:
    eventually("the registry", lambda: ran("curl", "-s", f"http://{registry}/v2/").returncode == 0)
    run()
finally:
    server.kill()
    server.wait()
    said("umount", "/etc")
