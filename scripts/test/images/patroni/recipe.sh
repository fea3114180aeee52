# shellcheck shell=bash disable=SC2034
# Stands in for the base image of examples/images/patroni/Dockerfile, and already has the packages that this file installs.
packages=(postgresql-15 patroni python3-etcd etcd-server etcd-client haproxy curl)

finish() {
    rm -r usr/lib/postgresql/15/lib/{bitcode,llvmjit*} usr/lib/python3.11/test
    printf '#!/bin/sh\n' >usr/local/bin/apt-get
    chmod 755 usr/local/bin/apt-get
    # Without bytecode, each container would compile what it imports. This machine has the C library that the program needs.
    PYTHONHOME=$PWD/usr LD_LIBRARY_PATH=$PWD/usr/lib/$(uname -m)-linux-gnu \
        usr/bin/python3 -S -B -m compileall -q -j 0 -s "$PWD" -p / "$PWD"/usr/lib/{python3.11,python3/dist-packages}
}

config() { echo '{"Cmd": ["bash"]}'; }
