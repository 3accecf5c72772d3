#!/bin/bash
# Starts a Muster on 10.0.0.101 that stands in for the old system of a migration guide.
# Usage: old_system.sh nacos|consul|apollo. The server ends with the guide's terminal.
set -euo pipefail

old=http://10.0.0.101
musterd --bind 10.0.0.101 --data old --storage.partitions=1 --consul.enabled=true \
  --apollo.enabled=true --shared.http-port=8070 --apollo.admin-token=old-secret >old.log 2>&1 &
echo old-secret >old.secret
until curl -sf $old:8848/health/ready; do sleep 0.2; done

apollo() {
  curl -f -H 'Authorization: old-secret' --json "$2" "$old:8070/openapi/v1$1"
}

case $1 in
  nacos)
    musterctl --node $old:8848 namespace create orders
    echo 'pool: 10' | musterctl --node $old:8848 config put orders.yml -n orders
    ;;
  consul)
    curl -f -X PUT -d 10 $old:8500/v1/kv/orders/pool
    curl -f -X PUT -d '{"Name": "orders", "Address": "10.0.0.102", "Port": 8000}' \
      $old:8500/v1/agent/service/register
    ;;
  apollo)
    namespace=/envs/DEV/apps/orders/clusters/default/namespaces/application
    app='{"app": {"appId": "orders", "name": "Orders", "ownerName": "apollo"}}'
    apollo /apps "$app"
    apollo $namespace/items '{"key": "pool", "value": "10"}'
    apollo $namespace/releases '{"releaseTitle": "first"}'
    # This replaces `musterctl migrate`, which needs a MySQL server.
    curl -f -u "nacos:$ADMIN_PASSWORD" --json "$app" https://10.0.0.1:8080/openapi/v1/apps
    ;;
esac
