# shellcheck shell=bash disable=SC2034
packages=(mosquitto)

finish() {
    write_accounts mosquitto 1883 /mosquitto
    printf '%s\n' 'listener 1883' 'allow_anonymous true' >mosquitto-no-auth.conf
}

config() {
    cat <<'END'
{"Cmd": ["mosquitto", "-c", "/mosquitto-no-auth.conf"], "ExposedPorts": {"1883/tcp": {}}}
END
}
