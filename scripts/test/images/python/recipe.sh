# shellcheck shell=bash disable=SC2034
packages=(python3 python3-pip python3-psycopg2)

finish() {
    local modules=usr/lib/python3/dist-packages
    ln -s /usr/bin/python3 usr/local/bin/python
    rm -r usr/lib/python3.11/{EXTERNALLY-MANAGED,test}
    # A lab has no package index. Under this second name, "pip install psycopg2-binary" finds the driver installed.
    sed 's/^Name: .*/&-binary/' $modules/psycopg2-*.egg-info/PKG-INFO >$modules/psycopg2_binary.egg-info
    # Without bytecode, each container would compile what it imports. This machine has the C library that the program needs.
    PYTHONHOME=$PWD/usr LD_LIBRARY_PATH=$PWD/usr/lib/$(uname -m)-linux-gnu \
        usr/bin/python3 -S -B -m compileall -q -j 0 -s "$PWD" -p / "$PWD"/{usr/lib/python3.11,$modules/{pip,psycopg2}}
}

config() { echo '{"Cmd": ["python3"]}'; }
