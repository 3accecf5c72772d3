#!/usr/bin/env bash
# Makes new namespaces look like a machine with Muster's package, and keeps them until standard
# input ends. machines.py starts it.
set -euo pipefail
name=$1 scratch=$2 repository=$3 programs=$4 parent_mounts=$5
shift 5
[ "$(readlink /proc/self/ns/mnt)" != "$parent_mounts" ]

# bind SOURCE TARGET
bind() {
  if [ -d "$1" ]; then mkdir -p "$2"; else touch "$2"; fi
  mount -n --bind -o ro "$1" "$2"
}

cd "$scratch"
mkdir layers
mount -n -t tmpfs tmpfs layers
for folder in etc usr; do
  mkdir layers/$folder{,.work}
  # A guide needs PostgreSQL, which the step `databases` unpacks.
  lower=/$folder unpacked=$repository/build/databases/$folder
  [ ! -d "$unpacked" ] || lower+=:$unpacked
  mount -n -t overlay overlay \
    -o "lowerdir=$lower,upperdir=layers/$folder,workdir=layers/$folder.work" /$folder
done

hostname "$name"
echo "127.0.0.1 localhost $name" >/etc/hosts
printf '%s: files\n' passwd group hosts >/etc/nsswitch.conf
sed -i '/^muster\(-backup\)\?:/d' /etc/passwd /etc/group
echo muster:x:10001:10001::/var/lib/muster:/usr/sbin/nologin >>/etc/passwd
echo muster-backup:x:10002:10002::/var/lib/muster-backup:/usr/sbin/nologin >>/etc/passwd
printf '%s\n' muster:x:10001: muster-backup:x:10002: >>/etc/group
rm -rf /etc/muster
install -d -m 0750 -g muster /etc/muster
cp "$repository/conf/application.yml" /etc/muster
install -D -m 0644 -t /usr/lib/systemd/system "$repository"/deploy/systemd/muster{,-backup}.service
install -D -m 0644 -t /usr/share/muster "$repository/deploy/helm/muster/files/backup.sh"
bind "$programs/musterd" /usr/bin/musterd
bind "$programs/musterctl" /usr/bin/musterctl
bind "$programs/muster-agent" /usr/bin/muster-agent
bind "$repository/deploy/docs" /usr/share/doc/muster
bind "$repository/deploy/examples" /usr/share/muster/examples
bind "$repository/deploy/monitoring" /usr/share/muster/monitoring
bind "$repository/proto/doors" /usr/share/muster/proto
install -D "$repository/tests/harness/manual/stand_in.sh" /usr/local/sbin/stand-in
for program in apt journalctl scp ssh sudo systemctl; do
  ln -sf stand-in /usr/local/sbin/$program
done

# These folders can hide the repository and the scratch folder, so they come last.
for folder in "$@"; do
  mkdir -p ".$folder"
  chmod --reference="$folder" ".$folder"
  mount -n --no-canonicalize --bind ".$folder" "$folder"
done
echo ready
cat
