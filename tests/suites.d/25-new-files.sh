# about: clang-format, clang-tidy, ruff and mypy for files newer than the first release
# lane: full
# needs: release test-packages
# minutes: 45
. "$ROOT/tools/lib/venv.sh"
exec "$(python_with lint-venv "$ROOT/tests/lint/requirements.txt")" "$ROOT/tests/lint/new_files.py"
