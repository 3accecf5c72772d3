# shellcheck shell=bash
# Checks that all parts of a release have the same version. Needs common.sh.

project_version() { sed -n 's/^project(muster VERSION \([^ ]*\).*/\1/p' "$ROOT/CMakeLists.txt"; }

# expect_version WHAT FOUND [PREFIX]
expect_version() {
  local version
  version=$(project_version)
  [ "$2" = "${3:-}$version" ] ||
    die "$1 is '$2', but must be '${3:-}$version', because CMakeLists.txt has version $version"
}

check_chart_version() {
  local chart=deploy/helm/muster/Chart.yaml field
  for field in version appVersion; do
    expect_version "$field in $chart" "$(sed -n "s/^$field: *//p" "$ROOT/$chart" | tr -d "\"'")"
  done
}

# A source archive has no tags.
check_tags_of_commit() {
  local tag
  [ -e "$ROOT/.git" ] || return 0
  for tag in $(git -C "$ROOT" tag --points-at HEAD --list 'v[0-9]*'); do
    expect_version "the tag of this commit" "$tag" v
  done
}

# check_tag TAG: the working tree must be exactly what the tag names.
check_tag() {
  local commit
  expect_version "the tag" "$1" v
  commit=$(git -C "$ROOT" rev-parse --quiet --verify "refs/tags/$1^{commit}") ||
    die "there is no tag $1; create it with 'git tag $1'"
  [ "$commit" = "$(git -C "$ROOT" rev-parse HEAD)" ] ||
    die "the tag $1 is on another commit; run 'git checkout $1'"
  [ -z "$(git -C "$ROOT" status --porcelain)" ] ||
    die "the working tree differs from the tag $1; commit or remove what 'git status' lists"
}
