# Gives $METRICS_USER the password from the Secret and the permission to read metrics.
set -u
secrets=/run/secrets/muster

can_read_metrics() {
  musterctl login --user "$METRICS_USER" <$secrets/metrics-password &&
    musterctl api GET /metrics >/dev/null
}

# A command can fail because an earlier run did its work, so only the result is checked.
set_up() {
  musterctl login <$secrets/admin-password || return
  musterctl user add "$METRICS_USER" --ask-password <$secrets/metrics-password ||
    musterctl user password "$METRICS_USER" <$secrets/metrics-password
  musterctl role add metrics-reader --user "$METRICS_USER"
  musterctl permission add --role metrics-reader --resource nacos/metrics --action r
}

until can_read_metrics; do
  set_up
  sleep 2
done
echo "$METRICS_USER can read metrics"
