#!/bin/sh
# Makes a Debian package from the npm package in $1, with all libraries. Needs npm and dpkg-deb.
set -eu
package=$(readlink -f "${1:?usage: build.sh vearchctl-VERSION.tgz}")
here=$(dirname "$(readlink -f "$0")")
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"

npm install --global --prefix "$root/usr" --no-audit --no-fund --prefer-offline "$package" >/dev/null
module="$root/usr/lib/node_modules/vearchctl"
version=$(node -p "require('$module/package.json').version")
architecture=$(dpkg --print-architecture)

install -Dm644 "$here/../systemd/vearch@.service" "$root/lib/systemd/system/vearch@.service"
sed -i 's|/usr/local/bin/|/usr/bin/|' "$root/lib/systemd/system/vearch@.service"
install -d "$root/etc/vearch" "$root/DEBIAN"
# The libraries are those that the compiled modules link; lmdb needs the newest. passwd has useradd.
cat >"$root/DEBIAN/control" <<CONTROL
Package: vearchctl
Version: $version
Architecture: $architecture
Maintainer: vearchctl maintainers <maintainers@localhost>
Depends: nodejs (>= 26.10), libc6 (>= 2.34), libgcc-s1, libstdc++6 (>= 11), passwd
Recommends: etcd-server (>= 3.4)
Installed-Size: $(du -sk "$root/usr" | cut -f1)
Section: database
Priority: optional
Description: distributed vector database compatible with Vearch
 All roles of a cluster, and the command line for its operators.
CONTROL
install -m755 "$here/postinst" "$here/prerm" "$here/postrm" "$root/DEBIAN"
dpkg-deb -Zgzip -z6 --root-owner-group --build "$root" "vearchctl_${version}_$architecture.deb"
