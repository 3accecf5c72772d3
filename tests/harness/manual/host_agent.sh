# shellcheck shell=bash
# Moves the service `orders` of the migration guide from the old system to a host agent.
# The agent ends with the guide's terminal.
mkdir -p consul.d
cat >consul.d/orders.hcl <<TEXT
node_name = "orders-1"
advertise_addr = "10.0.0.102"
data_dir = "$PWD/consul-data"
ports { http = 18500, dns = -1 }
verify_outgoing = true
ca_file = "$PWD/tls/ca.crt"
acl { tokens { default = "$CONSUL_HTTP_TOKEN" } }
service { name = "orders", port = 8000 }
TEXT
musterctl agent -config-dir=consul.d -cluster=10.0.0.1,10.0.0.2,10.0.0.3 >agent.log 2>&1 &
curl -X PUT http://10.0.0.101:8500/v1/agent/service/deregister/orders
