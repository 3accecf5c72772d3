#!/bin/bash
# Stands in for the running applications that a guide assumes. Each registers an instance, and
# follows the config SERVICE.yml until the guide's terminal ends. The guide removes the instances.
# Usage: applications.sh SERVICE ADDRESS...
set -euo pipefail

service=$1
api=https://10.0.0.1:8848/nacos/v1
token=$(curl -f $api/auth/login -d username=shop -d "password=$SHOP_PASSWORD" | jq -r .accessToken)

call() {
  curl -qsf --interface "$address" -H "Authorization: Bearer $token" "$api$1" "${@:2}"
}

follow_config() {
  while digest=$(call "/cs/configs?dataId=$service.yml&group=DEFAULT_GROUP" | md5sum); do
    call /cs/configs/listener -H 'Long-Pulling-Timeout: 30000' \
      -d "Listening-Configs=$service.yml%02DEFAULT_GROUP%02${digest%% *}%01"
  done
}

send_heartbeats() {
  while sleep 5; do call /ns/instance/beat -X PUT -d "$instance"; done
}

for address in "${@:2}"; do
  instance="serviceName=$service&ip=$address&port=8000"
  call /ns/instance -d "$instance"
  follow_config >/dev/null &
  send_heartbeats >/dev/null &
done
