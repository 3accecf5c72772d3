# shellcheck shell=bash
# container_engine: prints the path of $CONTAINER_ENGINE, or else of the first of docker, podman
# and buildah. Needs common.sh.
container_engine() {
  if [ -n "${CONTAINER_ENGINE:-}" ]; then
    command -v "$CONTAINER_ENGINE" ||
      die "CONTAINER_ENGINE is '$CONTAINER_ENGINE', but there is no such program"
  else
    command -v docker || command -v podman || command -v buildah ||
      die "no container engine found; install Docker, podman or buildah"
  fi
}
