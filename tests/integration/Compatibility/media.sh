# The part of make-fixtures that writes the stack media with a shared folder, a backup set and a quota, and the floating address.
# shellcheck shell=bash disable=SC2154 # the variables of make-fixtures

in_task() { # HOST SERVICE SCRIPT
    local container
    container=$(on "$1" ps --quiet --filter "name=$2") && on "$1" exec "$container" /bin/busybox sh -ec "$3"
}
place_volume() { on host1 volume ls --owned --format '{{.Name}} {{.Node}}' | grep -x "$1 $2" || on host1 volume move "$1" "$2"; }
append_media() { # ROW
    in_task host1 media_web "echo $1 >>/m/uploads/rows"
    in_task host1 media_db "echo $1 >>/m/index/rows"
}
media_is_copied() { # HOST VOLUME
    grep -qx "not backed up" "$hosts/$1/data/volumes/.owned/$2/replica/data/rows" && on host1 volume ls | grep "$2 .* 1/1 ("
}

# Both nodes write through their mounts, so the files have the attributes of GlusterFS.
fill_uploads() {
    wait_until in_task host1 media_web "busybox mkdir -p /m/uploads/photos; busybox seq 3000 >/m/uploads/photos/cat"
    in_task host2 media_web "cd /m/uploads; busybox chown 33:34 photos/cat; busybox chmod 640 photos/cat; busybox ln photos/cat hard
        busybox ln -s photos/cat soft"
}

# The newest snapshot of media_index is not of the set.
back_up_media() {
    append_media "in the set"
    on host1 volume backup media
    echo "set $(on host1 volume snapshots --format '{{.Set}}' media_uploads)" >>"$out/ids.txt"
    append_media later
    on host1 volume backup media_index
    append_media "not backed up"
}

write_media() {
    on host1 stack deploy --quiet --resolve-image never --compose-file "$here/media.yml" media
    place_volume media_uploads host2
    place_volume media_index host1
    wait_until in_task host1 media_db true
    fill_uploads
    back_up_media
    echo "quota $(on host1 user create gallery --role deployer --stack media --grant bind:/bin/busybox \
        --quota memory=256m,cpus=2,replicas=3,disk=40m | grep -om 1 'orchuser-[^ ]*')" >>"$out/ids.txt"
    on host1 swarm update --floating-address 192.168.200.50
    wait_until media_is_copied host1 media_uploads
    wait_until media_is_copied host2 media_index
}
