# Writes a new archive to $ARCHIVES, verifies it, and then deletes all but the newest $KEEP.
# The Helm chart, the operator and muster-backup.service run this script.
set -eu
archives=${ARCHIVES:-/backup}
password_file=${PASSWORD_FILE:-/run/secrets/muster/admin-password}
password_origin=${PASSWORD_ORIGIN:-admin-password in the Secret}
case $KEEP in
  '' | 0* | *[!0-9]*) echo "KEEP must be a number from 1, not '$KEEP'" >&2 && exit 2 ;;
esac
musterctl login --user "${BACKUP_USER:-nacos}" <"$password_file" ||
  echo "Trying without a login. If the cluster needs one, check $password_origin."
# Killed backups leave these behind. A younger one may belong to a backup that is still running.
today=$(date -u +%Y%m%d)
for partial in "$archives"/muster-*.archive.partial-*; do
  case $partial in "$archives/muster-$today"T*) ;; *) rm -f "$partial" ;; esac
done
archive=$archives/muster-$(date -u +%Y%m%dT%H%M%SZ).archive
musterctl backup "$archive"
musterctl verify "$archive" || { rm "$archive"; exit 1; }
# If BACKUP_KEY_FILE does not open the archive, another key may, so the job fails and deletes nothing.
[ -z "${BACKUP_KEY_FILE:-}" ] || musterctl verify "$archive" --key-file "$BACKUP_KEY_FILE"
# Archives from a time when the clock was ahead must not displace the real ones.
set --
for stored in "$archives"/muster-????????T??????Z.archive; do
  set -- "$@" "$stored"
  [ "$stored" != "$archive" ] || break
done
while [ $# -gt "$KEEP" ]; do
  echo "Deleting $1"
  rm "$1"
  shift
done
