# shellcheck shell=bash
# about: actionlint for the GitHub Actions workflows
# check: yes
# needs: actionlint
# cpu: 0.5
# seconds: 2
# covers: .github/
if ! program=$(command -v "${ACTIONLINT:-actionlint}" || command -v "$ROOT/build/actionlint/bin/actionlint"); then
  echo "SKIP: actionlint is missing; install it or micromamba, or set ACTIONLINT to its path"
  echo "0 passed, 0 failed, 1 skipped"
elif findings=$("$program" -oneline .github/workflows/*.yml 2>&1); then
  echo "1 passed, 0 failed, 0 skipped"
else
  echo "FAIL: ${findings//$'\n'/$'\n'FAIL: }"
  echo "0 passed, 1 failed, 0 skipped"
  exit 1
fi
