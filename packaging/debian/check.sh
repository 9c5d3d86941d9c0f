#!/usr/bin/env bash
# Installs the package into a temporary root, uses it, and then upgrades, removes and purges it. After each step, it
# checks that the slashing protection database still exists.
#   packaging/debian/check.sh espresso_….deb
set -euo pipefail
deb=$(realpath "$1")
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
mkdir -p "$root"/{etc,var/lib/dpkg/{info,updates}}
touch "$root"/var/lib/dpkg/{status,available}

# The package's maintainer scripts run too, and work below $DPKG_ROOT.
package() {
  dpkg --root="$root" --force-not-root --force-script-chrootless --force-architecture --force-confold --log="$root/log" \
    "$@" < /dev/null
}
says() { grep -q "$1" || { echo "missing: $1" >&2; exit 1; }; }
espresso=$root/usr/bin/espresso state=$root/var/lib/espresso/operator

package --install "$deb"
"$espresso" version
"$espresso" completion bash | cmp - "$root/usr/share/bash-completion/completions/espresso"
says espresso-operator < "$root/etc/passwd"
[ "$(stat -c %a "$root/etc/espresso/keys")" = 700 ]

head -c 16 /dev/urandom | base64 > "$root/etc/espresso/keys/bls.password"
"$espresso" keys new --kind bls --keystore "$root/etc/espresso/keys/bls.json" \
  --password-file "$root/etc/espresso/keys/bls.password" --deployment "$root/etc/espresso/deployments/devnet.json" \
  --vault "$state/vault" > /dev/null
echo "name: mine" >> "$root/etc/espresso/slasher.yaml"
if [ "$(id -u)" = 0 ]; then # Check that the service's user can read its files.
  IFS=: read -r _ _ uid gid _ < <(grep espresso-operator "$root/etc/passwd")
  given=run/credentials/espresso-operator.service
  install -D -o "$uid" -m 0400 -t "$root/$given" "$root"/etc/espresso/keys/*
  chown -R "$uid:$gid" "$state" "$root/$given"
  chmod 755 "$root"
  chroot --userspec="$uid:$gid" "$root" /usr/bin/espresso keys list --dir "/$given" \
    --vault /var/lib/espresso/operator/vault | says "active"
fi
before=$(sha256sum "$state"/vault/* "$root"/etc/espresso/keys/*)

package --install "$deb" # an upgrade
says "name: mine" < "$root/etc/espresso/slasher.yaml"
package --remove espresso
[ ! -e "$espresso" ] && [ -e "$root/etc/espresso/operator.yaml" ]
package --purge espresso
[ ! -e "$root/etc/espresso/operator.yaml" ]
sha256sum --check --quiet <<< "$before"
echo "the slashing protection database and the keys survive upgrade, removal and purge"
