# about: clang-format, clang-tidy, ruff and mypy for files newer than the first release
# check: yes
# needs: unit-tests lint-venv
# background: yes
# cpu: 2
# seconds: 400
# minutes: 45
# covers: *
exec "$ROOT/build/lint-venv/bin/python" "$ROOT/tests/lint/new_files.py"
