# shellcheck shell=bash
# The functions that the images' entrypoints share.

fail() { echo "${0##*/}: $*" >&2; exit 1; }

# read_files NAME… sets each variable from the file that NAME_FILE names, which is how a secret arrives.
read_files() {
    local name file content
    for name in "$@"; do
        file=${name}_FILE
        [ -n "${!file-}" ] || continue
        [ -z "${!name-}" ] || fail "set only one of $name and $file"
        content=$(<"${!file}")
        export "$name=$content"
        unset "$file"
    done
}

# give_to USER FOLDER… changes only the files that have another owner, so that a start does not touch a whole database.
give_to() {
    mkdir -p "${@:2}"
    find "${@:2}" ! -user "$1" -exec chown --no-dereference "$1:" {} +
}

# exec_as USER COMMAND… keeps the process id, so the command gets the container's stop signal.
exec_as() {
    HOME=$(getent passwd "$1" | cut -d : -f 6) exec setpriv --reuid "$1" --regid "$1" --init-groups "${@:2}"
}

# run_init_files CLIENT… runs the files for a new database in the order of their names. The client reads SQL from its input.
run_init_files() {
    local file
    for file in /docker-entrypoint-initdb.d/*; do
        [ -e "$file" ] || continue
        echo "Initializing with $file"
        # shellcheck disable=SC1090 # the user's file
        case $file in
        *.sh) if [ -x "$file" ]; then "$file"; else . "$file"; fi ;;
        *.sql) "$@" <"$file" ;;
        *.sql.gz) gzip -dc "$file" | "$@" ;;
        *) echo "Skipped $file: its name does not end with .sh, .sql or .sql.gz" ;;
        esac
    done
}
