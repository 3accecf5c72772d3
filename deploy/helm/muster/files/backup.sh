# Writes a new archive to /backup, and then deletes all but the newest $KEEP.
set -eu
musterctl login </run/secrets/muster/admin-password ||
  echo "Trying without a login. If the password was changed, update admin-password in the Secret."
# Killed backups leave these behind. A younger one may belong to a backup that is still running.
today=$(date -u +%Y%m%d)
for partial in /backup/muster-*.archive.partial-*; do
  case $partial in /backup/muster-"$today"T*) ;; *) rm -f "$partial" ;; esac
done
archive=/backup/muster-$(date -u +%Y%m%dT%H%M%SZ).archive
musterctl backup "$archive"
musterctl verify "$archive" || { rm "$archive"; exit 1; }
set -- /backup/muster-????????T??????Z.archive
while [ $# -gt "$KEEP" ]; do
  echo "Deleting $1"
  rm "$1"
  shift
done
