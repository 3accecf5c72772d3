# shellcheck shell=bash
# about: Apollo's config service, Open API and permissions, and how Nacos sees its data
# lane: full
# needs: release test-venv
# cpu: 0.45
# seconds: 35
# minutes: 15
# covers: protocols/apis/apollo/ protocols/apis/nacos/ tools/musterctl/ tests/apis/apollo/
# covers: protocols/apis/conflux/access/ tests/system/monitoring/asking.py
# asan: long
# tsan: yes
exec "$ROOT/tools/pytest" tests/apis/apollo "$@"
