# Runs the tests, and publishes a release for a tag. See deploy/docs/internals/releasing.md.
name: CI

on:
  push:
    branches: [main]
    tags: ["v[0-9]*"]
  pull_request:
  workflow_dispatch:

permissions: {}

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

env:
  DEBIAN_FRONTEND: noninteractive
  MICROMAMBA_VERSION: 2.9.0-0

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    permissions:
      contents: read
    container:
      image: debian:12
      # The suites create namespaces, mounts, firewall rules, control groups and containers.
      options: --privileged --cgroupns=host --init --shm-size=2g
      # Container storage cannot use overlay mounts on the container's own file system.
      volumes: [/tmp]
    steps:
      - name: Install what the actions need
        run: |
          apt-get update -q
          apt-get install -qy --no-install-recommends ca-certificates git zstd
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          # The linters and the upgrade tests compare with earlier releases.
          fetch-depth: 0
          persist-credentials: false
      # In CI a skip is a failure, and some suites need programs from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-version: ${{ env.MICROMAMBA_VERSION }}
          init-shell: none
      # Only the results of compiling and linting are cached. The rest is large and quick to download.
      - uses: actions/cache/restore@v4
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/muster/clang-tidy
          key: debian-12-${{ runner.arch }}-${{ github.sha }}
          restore-keys: debian-12-${{ runner.arch }}-
      - name: Run the tests
        run: .ci/run
        env:
          CCACHE_MAXSIZE: 2G
      # A failed run has compiled as much as a successful one. Pull requests only read the cache.
      - uses: actions/cache/save@v4
        if: ${{ !cancelled() && github.ref == 'refs/heads/main' }}
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/muster/clang-tidy
          key: debian-12-${{ runner.arch }}-${{ github.sha }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-logs
          path: build/test-logs
          retention-days: 7

  # This job uses no cache, so that the published programs come only from the tag and from Debian.
  build:
    if: github.event_name == 'push' && github.ref_type == 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: read
    container:
      # The tarball needs the C library that it was built with, so this is the oldest supported system.
      image: debian:12
      # buildah mounts the image's layers.
      options: --privileged --init
      volumes: [/var/lib/containers]
    steps:
      - name: Install Git and buildah
        run: |
          apt-get update -q
          apt-get install -qy --no-install-recommends buildah ca-certificates git netavark runc
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-version: ${{ env.MICROMAMBA_VERSION }}
          init-shell: none
      - name: Install Helm
        run: micromamba create -qy -p /opt/helm --override-channels -c conda-forge kubernetes-helm=4.2.0
      - name: Build the release
        run: tools/release --tag "$GITHUB_REF_NAME" build/dist
        env:
          BUILDAH_ISOLATION: chroot
          HELM: /opt/helm/bin/helm
          MUSTER_LINE_TABLES: "1"
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: build/dist
          if-no-files-found: error
          retention-days: 7

  # Only this job can write to the repository, and it runs none of the repository's code.
  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: release
      - name: Publish the release
        run: |
          sha256sum --check --strict SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes \
            --title "Muster ${GITHUB_REF_NAME#v}" ./*
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
