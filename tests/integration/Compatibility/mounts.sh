# The part of make-fixtures that writes two versions of the stack site from a Git checkout, and a stopped stack.
# shellcheck shell=bash disable=SC2154 # the variables of make-fixtures

in_checkout() { (cd "$checkout" && "$@"); }
put() { echo "$1" | install -D -m 644 /dev/stdin "$checkout/$2"; } # TEXT FILE
commit() {
    in_checkout git add --all
    in_checkout git -c user.name=fixture -c user.email=fixture@shop.example commit --quiet --message "$1"
}
deploy_checkout() { in_checkout on host1 stack deploy --quiet --resolve-image never --compose-file "$1" "$2"; } # FILE STACK
task_writes() { echo written | on host1 exec --interactive "$1" /bin/busybox tee "${@:2}" >/dev/null; }         # SERVICE FILE…
html_is_copied() {
    grep -qx second "$hosts/host1/data/volumes/.owned/site_html/replica/data/index" && on host1 volume ls | grep 'site_html .* 1/1 ('
}

make_checkout() {
    local file
    for file in conf/{site.conf,dropped} motd html/{index,dropped,config,uploads/logo} ignored/{rows,schema} unwritten/page settings.ini \
        seed/{rows,schema}; do
        put first "$file"
    done
    put /ignored .gitignore
    chmod 755 "$checkout/conf/site.conf"
    ln -s site.conf "$checkout/conf/link"
    cp "$here"/{mounts,stopped}.yml "$checkout"
    in_checkout git init --quiet --template= --initial-branch main
    commit first
}

deploy_first_site() {
    printf '%s\n' 'FROM fixture:1' 'VOLUME /m/declared' | on host1 build --quiet --tag site_db:1 -
    echo node | lab exec host2 -- install -D -m 644 /dev/stdin /run/paths/tied/old
    lab exec host2 -- cp -a /run/paths/tied /run/paths/followed
    deploy_checkout mounts.yml site
    on host1 volume move site_html host2
    wait_until task_writes site_app /m/html/{config,uploads/photo}
    task_writes site_db /m/settings.ini /m/{ignored,missing,named,local,anonymous,declared,followed}/rows
    task_writes site_logger /m/{tied,each}/rows
}

deploy_second_site() {
    local file
    for file in conf/{site.conf,added} motd html/{index,added} ignored/schema; do echo second >"$checkout/$file"; done
    rm "$checkout"/{conf,html}/dropped
    commit second
    deploy_checkout mounts.yml site
    wait_until html_is_copied
}

write_mounts() {
    make_checkout
    deploy_first_site
    deploy_second_site
    deploy_checkout stopped.yml stopped
    task_writes stopped_db.1 /m/seed/rows
    on host1 stack stop stopped
    write_renamed
    lab exec host2 -- cp -a /run/paths "$work"
    archive paths >"$out/cluster/paths.tar.gz"
    archive "$checkout" >"$out/cluster/checkout.tar.gz"
}
