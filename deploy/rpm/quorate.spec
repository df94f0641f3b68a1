# scripts/package.sh builds this from the same staged files and maintainer scripts as the Debian package.

# Package the files as they are.
%global debug_package %{nil}
%global __os_install_post %{nil}
%global __arch_install_post %{nil}
%global _build_id_links none
# Record neither the host nor the time of the build.
%global _buildhost reproducible
%global use_source_date_epoch_as_buildtime 1
%global source_date_epoch_from_changelog 0
# SHA-256, whatever the default of the host that builds.
%global _binary_filedigest_algorithm 8

Name: quorate
Version: %{quorate_version}
Release: %{quorate_release}
Summary: High-availability cluster manager
License: Apache-2.0 AND MIT AND BSD-3-Clause AND ISC
AutoReqProv: no
Requires: %{libraries}
# Only what RHEL 9 has in BaseOS and AppStream may be required. Its minimal installation lacks tar, for example.
Requires: coreutils, diffutils, findutils, gawk, grep, gzip, iproute, nftables, sed, tar, util-linux
Requires: perl-interpreter, perl(constant), perl(Cwd), perl(Errno), perl(Fcntl), perl(POSIX), perl(Socket)
Requires(posttrans): coreutils, findutils, shadow-utils
Recommends: ca-certificates, curl
Suggests: hcloud, procps-ng, resource-agents
%{?node_version:Provides: bundled(nodejs) = %{node_version}}

%description
Quorate keeps services running when nodes fail. It provides membership, quorum
and fencing (STONITH), and starts, monitors, recovers and moves resources such
as virtual IP addresses, HAProxy, nginx and any service with an OCF agent.

It can be installed beside Pacemaker, corosync and crmsh, and provides their
commands where they are absent. The daemon is not started until the node is
configured with "quorate cluster init".

%{runtime_note}

%package pacemaker-compat
Summary: Quorate in place of the packages of Pacemaker and corosync
# It is the same with either runtime.
Release: 1
BuildArch: noarch
AutoReqProv: no
Requires: quorate
Conflicts: corosync, crmsh, pacemaker, pacemaker-cli

%description pacemaker-compat
The files that pcs expects from Pacemaker and corosync.

%install
cp -al %{work}/root/. %{work}/compat/. %{buildroot}

%files pacemaker-compat
/etc/corosync
/usr/lib/pacemaker

%postun pacemaker-compat
[ "$1" = 0 ] || exit 0
set -- remove
%include %{work}/compat-postrm

%files -f %{work}/files

%pre
[ "$1" -gt 1 ] || exit 0
set -- upgrade
%include %{work}/preinst

# Not in the post scriptlet, which runs while the files of the previous version still exist.
%posttrans
set -- configure
%include %{work}/postinst

%triggerin -- corosync, crmsh, pacemaker, pacemaker-cli, pacemaker-remote
/usr/lib/quorate/link-commands

%triggerpostun -- corosync, crmsh, pacemaker, pacemaker-cli, pacemaker-remote
/usr/lib/quorate/link-commands

# The argument is the number of versions that remain installed.
%preun
[ "$1" = 0 ] || exit 0
set -- remove
%include %{work}/prerm

%postun
if [ "$1" = 0 ]; then set -- remove; else set -- upgrade; fi
%include %{work}/postrm
