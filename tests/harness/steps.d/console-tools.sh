# shellcheck shell=bash
# about: axe, Prettier, TypeScript and the editor's types, from npm, for the console tests
# cpu: 0.7
# seconds: 6
# minutes: 10
PYTHONPATH="$ROOT/tests" exec python3 -c \
  'from apis.console import sources; sources.node_modules(); sources.libraries()'
