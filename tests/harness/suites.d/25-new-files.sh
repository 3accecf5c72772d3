# about: clang-format, clang-tidy, ruff and mypy for files newer than the first release
# check: yes
# needs: unit-tests lint-venv
# background: yes
# cpu: 2
# seconds: 400
# minutes: 45
# covers: *
export GLIBC_TUNABLES=${GLIBC_TUNABLES:-glibc.malloc.hugetlb=1} # See tools/lib/build.sh.
exec "$ROOT/build/lint-venv/bin/python" "$ROOT/tests/harness/lint/new_files.py"
