#!/usr/bin/env bash
# Stands in for tools/run in the manual's tests, because a suite must not install or build
# anything. Like tools/run, it enables the Consul API and DNS on a standalone node.
set -euo pipefail
ROOT=$PWD
musterd="$ROOT/build/release/musterd"
say() { printf '%s\n' "$*" >&2; }
die() { say "$@" && exit 1; }

if [ "${1:-}" = --cluster ]; then
  # shellcheck source=../../../tools/lib/cluster.sh
  . "$ROOT/tools/lib/cluster.sh"
  run_cluster "$2" "$musterd" "${@:3}"
else
  exec "$musterd" --config conf/application.yml --data data \
    --consul.enabled=true --dns.enabled=true "$@"
fi
