# Creates the Consul token $DNS_TOKEN, which can read what DNS queries need.
set -u
token="{\"SecretID\": \"$DNS_TOKEN\", \"Description\": \"DNS queries\",
  \"TemplatedPolicies\": [{\"TemplateName\": \"builtin/dns\"}]}"

until musterctl api GET /v1/acl/token/self -H "X-Consul-Token: $DNS_TOKEN" >/dev/null; do
  echo "$token" | musterctl api PUT /v1/acl/token --body-file - \
    -H "X-Consul-Token: $CONSUL_HTTP_TOKEN" -H "Content-Type: application/json" >/dev/null ||
    sleep 2
done
echo "The DNS token exists"
