# shellcheck shell=bash disable=SC2154
# Sourced by scripts/package, which sets the variables. Each make_FORMAT writes one package into $out and prints its path.
# scripts/dist uses fill and glibc_version.

copy_manual() { # DIRECTORY
    mkdir -p "$1/scripts"
    "$root/scripts/copy-manual" "$1"
    cp "$root/scripts/kernel.sh" "$1/scripts/" # for examples/appliance
    chmod -R u=rwX,go=rX "$1"
}

# Makes $work/FORMAT with the files that the Debian package and the RPM share, and sets $tree to it.
make_tree() { # FORMAT UNIT-DIRECTORY ZSH-DIRECTORY
    local template
    tree=$work/$1
    install -D -m 755 "$binary" "$tree/usr/bin/orch"
    install -D -m 644 -t "$tree$2" "$root"/packaging/*.service
    # shellcheck source=packaging/lifecycle.sh
    for template in $(. "$root/packaging/lifecycle.sh" && vpn_templates); do
        install -D -m 644 "$root/packaging/vpn.conf" "$tree$2/$template.service.d/orch.conf"
    done
    # Not where the firewalls look for profiles: their triggers would reload them at every upgrade, which interrupts traffic.
    install -D -m 644 -t "$tree/usr/share/orch" "$root"/packaging/firewall/* "$root/packaging/daemon.json"
    install -D -m 755 "$root/packaging/needrestart" "$tree/etc/needrestart/restart.d/orch.service"
    install -D -m 755 "$root/packaging/needrestart" "$tree/etc/needrestart/restart.d/orch-proxy.service"
    copy_manual "$tree/usr/share/doc/orch"
    "${orch[@]}" system manual "$tree/usr/share/man/man1"
    gzip -9n "$tree"/usr/share/man/man1/*
    mkdir -p "$tree/etc/orch" "$tree$3" "$tree"/usr/share/{bash-completion/completions,fish/vendor_completions.d}
    "${orch[@]}" completion bash >"$tree/usr/share/bash-completion/completions/orch"
    "${orch[@]}" completion zsh >"$tree$3/_orch"
    "${orch[@]}" completion fish >"$tree/usr/share/fish/vendor_completions.d/orch.fish"
}

# Prints a package's script with lifecycle.sh in place of the line that sources it.
with_lifecycle() { sed -e '/^# shellcheck/d' -e "\\#^\\. \\./lifecycle\\.sh\$#{r $root/packaging/lifecycle.sh" -e 'd}' "$1"; }

fill() { # TEMPLATE NAME=VALUE…
    local text pair
    text=$(<"$1")
    for pair in "${@:2}"; do text=${text//"@${pair%%=*}@"/"${pair#*=}"}; done
    printf '%s\n' "$text"
}

# The libraries that the binary is linked with, and those that it opens while it runs.
libraries() {
    LC_ALL=C readelf --dynamic "$binary" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p'
    printf '%s\n' libsqlite3.so.0 libssl.so.3 libzstd.so.1
}

# The newest version of the C library whose symbols the binary uses.
glibc_version() { readelf --version-info "$binary" | grep -oE 'GLIBC_[0-9.]+' | cut -d_ -f2 | sort -V | tail -n 1; }

debian_dependencies() {
    local library
    echo "libc6 (>= $(glibc_version))"
    for library in $(libraries); do
        case $library in
        ld-linux* | libc.so.6 | libm.so.6 | libdl.so.2 | librt.so.1 | libpthread.so.0) ;;
        libgcc_s.so.1) echo libgcc-s1 ;;
        libstdc++.so.6) echo libstdc++6 ;;
        libz.so.1) echo zlib1g ;;
        libsqlite3.so.0) echo libsqlite3-0 ;;
        libssl.so.3) echo "libssl3 | libssl3t64" ;;
        libzstd.so.1) echo libzstd1 ;;
        *) fail "the binary needs $library, whose Debian package scripts/formats.sh does not know" ;;
        esac
    done
}

rpm_dependencies() {
    echo "libc.so.6(GLIBC_$(glibc_version))(64bit)"
    libraries | sed 's/$/()(64bit)/'
}

joined() { sed -z 's/\n$//; s/\n/, /g'; }

pack_deb() { # NAME
    local file=$out/$1_${version}_$architecture.deb packing=(-Zxz -z9)
    [ -z "${ORCH_PACKAGE_FAST-}" ] || packing=(-Znone)
    (cd "$tree" && find . -path ./DEBIAN -prune -o -type f -printf '%P\0' | LC_ALL=C sort -z | xargs -0 md5sum) >"$tree/DEBIAN/md5sums"
    dpkg-deb --root-owner-group "${packing[@]}" --build "$tree" "$file" >/dev/null
    echo "$file"
}

make_deb() {
    local script dependencies
    make_tree deb /lib/systemd/system /usr/share/zsh/vendor-completions
    install -m 644 "$root/LICENSE" "$tree/usr/share/doc/orch/copyright"
    dependencies=$(debian_dependencies | joined)
    mkdir "$tree/DEBIAN"
    for script in postinst prerm postrm; do
        with_lifecycle "$root/packaging/debian/$script" >"$tree/DEBIAN/$script"
        chmod 755 "$tree/DEBIAN/$script"
    done
    install -m 644 "$root/packaging/debian/templates" "$tree/DEBIAN/"
    printf '/etc/needrestart/restart.d/%s\n' orch.service orch-proxy.service >"$tree/DEBIAN/conffiles"
    fill "$root/packaging/debian/control" VERSION="$version" ARCHITECTURE="$architecture" SIZE="$(du -sk "$tree" | cut -f1)" \
        LIBRARIES="$dependencies" DESCRIPTION="$(sed 's/^/ /' "$root/packaging/description")" MAINTAINER="$maintainer" \
        >"$tree/DEBIAN/control"
    pack_deb orch
}

make_journal_deb() {
    tree=$work/journal
    install -D -m 755 "$root/build/journal/orch-journal" "$tree/usr/bin/orch-journal"
    install -D -m 644 "$root/LICENSE" "$tree/usr/share/doc/orch-journal/copyright"
    install -m 644 "$root/NOTICE" "$tree/usr/share/doc/orch-journal/NOTICE"
    mkdir "$tree/DEBIAN"
    fill "$root/packaging/debian/journal.control" VERSION="$version" ARCHITECTURE="$architecture" MAINTAINER="$maintainer" \
        >"$tree/DEBIAN/control"
    pack_deb orch-journal
}

make_rpm() {
    local top=$work/rpmbuild release=1 payload=w9.xzdio script
    [[ $version != *-* ]] || release=${version#*-}
    [ -z "${ORCH_PACKAGE_FAST-}" ] || payload=w1.gzdio
    make_tree rpm /usr/lib/systemd/system /usr/share/zsh/site-functions
    install -D -m 644 -t "$tree/usr/share/licenses/orch" "$root"/{LICENSE,NOTICE}
    mkdir "$top"
    # rpmbuild expands macros, which begin with %, in scripts and fields.
    for script in post preun postun; do with_lifecycle "$root/packaging/rpm/$script" | sed 's/%/%%/g' >"$top/$script"; done
    fill "$root/packaging/rpm/orch.spec" VERSION="${version%-*}" RELEASE="$release" LIBRARIES="$(rpm_dependencies | joined)" \
        DESCRIPTION="$(<"$root/packaging/description")" MAINTAINER="${maintainer//%/%%}" >"$top/orch.spec"
    (cd "$top" && rpmbuild -bb --target "$machine-linux" --define "_topdir $top" --define "_rpmdir $top/RPMS" --define "tree $tree" \
        --define "_binary_payload $payload" orch.spec) >"$top/log" 2>&1 || { cat "$top/log" >&2; fail "rpmbuild failed"; }
    mv "$top"/RPMS/*/*.rpm "$out/orch-${version%-*}-$release.$machine.rpm"
    echo "$out/orch-${version%-*}-$release.$machine.rpm"
}

# install.sh lets the binary write its manual pages and completions on the host.
make_tar() {
    local name=orch-$version-linux-$architecture level=9
    [ -z "${ORCH_PACKAGE_FAST-}" ] || level=1
    install -D -m 755 "$binary" "$work/$name/orch"
    install -m 755 "$root/packaging/install.sh" "$work/$name/"
    install -m 644 "$root"/packaging/{lifecycle.sh,dependencies.sh,*.service,vpn.conf,daemon.json,firewall/*,needrestart} "$root"/{LICENSE,NOTICE} "$work/$name/"
    copy_manual "$work/$name/doc"
    tar -C "$work" --owner=0 --group=0 --numeric-owner -I "gzip -$level" -cf "$out/$name.tar.gz" "$name"
    echo "$out/$name.tar.gz"
}
