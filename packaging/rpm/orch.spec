# The files are complete: rpmbuild must neither strip the program nor change the examples.
%global __spec_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none

Name: orch
Version: @VERSION@
Release: @RELEASE@
Summary: Runs stacks of containers on one host or many
License: Apache-2.0
Packager: @MAINTAINER@
# Libraries are named by their files, because each distribution has other names for their packages.
AutoReqProv: no
Requires: @LIBRARIES@
Requires(post): /usr/sbin/groupadd
Recommends: ca-certificates, kmod, restic >= 0.14, tzdata
Suggests: bash-completion, git, glusterfs-server, keepalived, openssh-clients

%description
@DESCRIPTION@

%install
cp -a "%{tree}/." "%{buildroot}"

%post -f %{_topdir}/post

%preun -f %{_topdir}/preun

%postun -f %{_topdir}/postun

%files
%defattr(-, root, root, -)
%dir /etc/orch
/etc/needrestart/restart.d/orch.service
/etc/needrestart/restart.d/orch-proxy.service
/usr/bin/orch
/usr/lib/systemd/system/orch.service
/usr/lib/systemd/system/orch-containers.service
/usr/lib/systemd/system/*@.service.d
/usr/share/orch
/usr/share/bash-completion/completions/orch
/usr/share/zsh/site-functions/_orch
/usr/share/fish/vendor_completions.d/orch.fish
%doc /usr/share/man/man1/*
%doc /usr/share/doc/orch
%license /usr/share/licenses/orch
