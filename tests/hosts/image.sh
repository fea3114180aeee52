# shellcheck shell=bash disable=SC2154
# Builds the disk, kernel and initial file system of a guest below $cache, once. Sourced by scripts/prove-hosts.
#
#   image_folder RELEASE    prints the folder of Debian 12 or 13. Its name has a digest of the recipe, so a changed recipe builds a new image.
#   image_build RELEASE

image_folder() {
    echo "$cache/debian${1/14/13}-$({ declare -f image_install image_configure image_kernel; cat "$root"/tests/hosts/files/*; } | digest)"
}

digest() { sha256sum | cut -c1-12; }

image_build() {
    local folder
    folder=$(image_folder "$1")
    mkdir -p "$cache"
    (
        flock 9
        [ ! -e "$folder/disk" ] || exit 0
        say "building the image of Debian $1, which takes some minutes; the output goes to $folder.log"
        rm -rf --one-file-system "$folder"
        mkdir "$folder"
        exec >"$folder.log" 2>&1
        image_install "$1" "$folder/root"
        image_configure "$1" "$folder/root"
        image_kernel "$folder"
        mke2fs -q -t ext4 -d "$folder/root" "$folder/disk.new" 8G
        rm -rf --one-file-system "$folder/root"
        mv "$folder/disk.new" "$folder/disk"
    ) 9>"$folder.lock"
}

image_install() { # RELEASE TREE
    local mirror suite unused excluded=()
    local packages=(linux-image-amd64 systemd-sysv udev dbus kmod procps apparmor ufw firewalld nftables iproute2 openssh-server ca-certificates
        busybox-static curl tcpdump e2fsprogs libsqlite3-0 libzstd1 restic rpm sudo wireguard-tools xfsprogs)
    case $1 in
    12) suite=bookworm ;;
    13) suite=trixie packages+=(linux-sysctl-defaults) ;; # a normal installation has it, because systemd recommends it
    esac
    # shellcheck disable=SC2016  # apt's own syntax
    mirror=${ORCH_MIRROR:-$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)}
    [ -n "$mirror" ] || { say "apt knows no mirror of Debian: run apt-get update, or set ORCH_MIRROR"; return 1; }
    for unused in sound drivers/{gpu,media,staging,infiniband,iio,usb,scsi,net/ethernet,net/wireless}; do
        excluded+=("--dpkgopt=path-exclude=*/lib/modules/*/kernel/$unused/*")
    done
    # shellcheck disable=SC2016  # mmdebstrap gives its hooks the tree
    mmdebstrap --mode=root --variant=minbase --include="${packages[*]}" --dpkgopt=force-unsafe-io "${excluded[@]}" \
        --keyring=/usr/share/keyrings/debian-archive-keyring.gpg \
        --essential-hook='chroot "$1" dpkg-divert --quiet --no-rename /usr/sbin/update-initramfs' \
        --essential-hook='ln -s /bin/true "$1/usr/sbin/update-initramfs"' \
        "$suite" "$2" "$mirror"
}

image_configure() { # RELEASE TREE
    local tree=$2
    echo "debian$1" >"$tree/etc/hostname"
    printf '127.0.0.1 localhost\n127.0.1.1 debian%s\n' "$1" >"$tree/etc/hosts"
    echo "nameserver 10.213.0.1" >"$tree/etc/resolv.conf"
    echo "/dev/vda / ext4 defaults 0 0" >"$tree/etc/fstab"
    printf '[Match]\nName=en*\n\n[Network]\nAddress=10.213.0.%s/24\nGateway=10.213.0.1\n' "$1" >"$tree/etc/systemd/network/50-wired.network"
    : >"$tree/etc/machine-id"
    rm -f "$tree"/etc/apt/apt.conf.d/99mmdebstrap "$tree"/etc/apt/sources.list
    sed -i 's/^ENABLED=no/ENABLED=yes/' "$tree/etc/ufw/ufw.conf"
    install -m 755 "$root/tests/hosts/files/agent" "$tree/usr/local/sbin/proof-agent"
    install -m 644 "$root/tests/hosts/files/agent.service" "$tree/etc/systemd/system/proof-agent.service"
    install -D -m 644 "$root/tests/hosts/files/coldplug.conf" "$tree/etc/systemd/system/systemd-udev-trigger.service.d/coldplug.conf"
    echo "install cfg80211 /bin/false" >"$tree/etc/modprobe.d/no-wireless.conf" # networkd asks for it
    chroot "$tree" systemctl enable systemd-networkd ufw proof-agent
    chroot "$tree" systemctl disable firewalld ssh
    chroot "$tree" systemctl mask {apt-daily,apt-daily-upgrade,dpkg-db-backup,e2scrub_all,fstrim}.timer getty.target \
        {e2scrub_reap,serial-getty@ttyS0,modprobe@,systemd-pstore,systemd-binfmt,systemd-network-generator}.service \
        {dev-hugepages,sys-kernel-debug,sys-kernel-tracing,sys-kernel-config,sys-fs-fuse-connections}.mount
    rm -f "$tree"/lib/systemd/system-generators/systemd-{ssh,gpt-auto,hibernate-resume,sysv,rc-local,getty,debug,run,tpm2}-generator
    touch "$tree"/{etc,var}/.updated # or the first boot builds the caches again that the installation has built
}

# The initial file system only loads the drivers of the root disk. Debian's own would start udev a second time, which is slow in an emulator.
image_kernel() { # FOLDER
    local tree=$1/root initial=$1/initial version module count=10
    version=$(basename "$tree"/lib/modules/*)
    cp "$tree/boot/vmlinuz-$version" "$1/kernel"
    mkdir -p "$initial"/{dev,root,modules}
    cp "$tree/bin/busybox" "$initial/"
    install -m 755 "$root/tests/hosts/files/init" "$initial/init"
    for module in $(chroot "$tree" modprobe --set-version "$version" --show-depends --all virtio_pci virtio_blk ext4 |
        awk '$1 == "insmod" && !seen[$2]++ { print $2 }'); do
        xz --decompress --stdout --force "$tree$module" >"$initial/modules/$count.ko"
        count=$((count + 1))
    done
    (cd "$initial" && find . | busybox cpio -o -H newc) >"$1/initrd"
    rm -r "$initial"
}
