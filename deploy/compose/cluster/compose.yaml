# Three Muster nodes in strict mode, with TLS between them.
#
#     ./make-secrets                               # once
#     docker compose up -d                         # the nodes
#     docker compose --profile monitoring up -d    # also Prometheus, Grafana and Jaeger
name: muster-cluster

x-muster: &muster
  image: ${MUSTER_IMAGE:-muster}
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]

x-node: &node
  <<: *muster
  restart: unless-stopped
  stop_grace_period: 60s
  secrets: [admin-password, join-token]
  environment:
    MUSTER_SECURITY_MODE: strict
    MUSTER_SECURITY_INITIAL_ADMIN_PASSWORD_FILE: /run/secrets/admin-password
    MUSTER_CLUSTER_JOIN: muster-1,muster-2,muster-3
    MUSTER_CLUSTER_BOOTSTRAP_EXPECT: "3"
    MUSTER_CLUSTER_JOIN_TOKEN_FILE: /run/secrets/join-token
    # Without the monitoring profile, MUSTER_TRACES=none avoids warnings about the missing Jaeger.
    OTEL_TRACES_EXPORTER: ${MUSTER_TRACES:-otlp}
    OTEL_EXPORTER_OTLP_ENDPOINT: http://jaeger.muster.internal:4318
    OTEL_TRACES_SAMPLER_ARG: ${MUSTER_TRACE_RATIO:-0.1}

services:
  # Each node publishes its HTTP API, its gRPC API (always the HTTP port + 1000) and its console.
  muster-1:
    <<: *node
    build:
      context: ../../..
      dockerfile: deploy/container/Containerfile
    command: [--advertise, muster-1]
    ports:
      - ${MUSTER_PUBLISH_IP:-127.0.0.1}:8848:8848
      - ${MUSTER_PUBLISH_IP:-127.0.0.1}:9848:9848
      - ${MUSTER_PUBLISH_IP:-127.0.0.1}:8081:8081
    volumes: [muster-1:/var/lib/muster]

  muster-2:
    <<: *node
    command: [--advertise, muster-2]
    ports:
      - ${MUSTER_PUBLISH_IP:-127.0.0.1}:8858:8848
      - ${MUSTER_PUBLISH_IP:-127.0.0.1}:9858:9848
      - ${MUSTER_PUBLISH_IP:-127.0.0.1}:8091:8081
    volumes: [muster-2:/var/lib/muster]

  muster-3:
    <<: *node
    command: [--advertise, muster-3]
    ports:
      - ${MUSTER_PUBLISH_IP:-127.0.0.1}:8868:8848
      - ${MUSTER_PUBLISH_IP:-127.0.0.1}:9868:9848
      - ${MUSTER_PUBLISH_IP:-127.0.0.1}:8101:8081
    volumes: [muster-3:/var/lib/muster]

  # Creates the user that Prometheus logs in as, and exits.
  metrics-user:
    <<: *muster
    profiles: [monitoring]
    depends_on:
      muster-1: {condition: service_healthy}
    command: [sh, /add-metrics-user]
    healthcheck: {disable: true}
    environment:
      MUSTER_ADDR: muster-1,muster-2,muster-3
    secrets: [admin-password, metrics-password]
    volumes: [./add-metrics-user:/add-metrics-user:ro]

  # Prometheus and Jaeger have no login, so their ports stay on the loopback address.
  prometheus:
    image: prom/prometheus:v3.5.0
    profiles: [monitoring]
    restart: unless-stopped
    depends_on:
      metrics-user: {condition: service_completed_successfully}
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
    ports: [127.0.0.1:9090:9090]
    secrets: [metrics-password]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../../monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus

  jaeger:
    image: jaegertracing/all-in-one:1.76.0
    profiles: [monitoring]
    restart: unless-stopped
    command: [--collector.otlp.http.host-port=0.0.0.0:4318, --memory.max-traces=50000]
    ports: [127.0.0.1:16686:16686]
    networks:
      default:
        # A reserved domain, so that traces go to no other host while Jaeger is not running.
        aliases: [jaeger.muster.internal]

  grafana:
    image: grafana/grafana:12.1.1
    profiles: [monitoring]
    restart: unless-stopped
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/secrets/grafana-password
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/muster.json
    ports:
      - ${MUSTER_PUBLISH_IP:-127.0.0.1}:3000:3000
    secrets: [grafana-password]
    volumes:
      - ./grafana/datasources.yml:/etc/grafana/provisioning/datasources/muster.yml:ro
      - ./grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/muster.yml:ro
      - ../../monitoring/dashboard.json:/etc/grafana/dashboards/muster.json:ro
      - grafana:/var/lib/grafana

secrets:
  admin-password:
    file: ${MUSTER_SECRETS:?run ./make-secrets first}/admin-password
  join-token:
    file: ${MUSTER_SECRETS:?run ./make-secrets first}/join-token
  metrics-password:
    file: ${MUSTER_SECRETS:?run ./make-secrets first}/metrics-password
  grafana-password:
    file: ${MUSTER_SECRETS:?run ./make-secrets first}/grafana-password

volumes:
  muster-1:
  muster-2:
  muster-3:
  prometheus:
  grafana:
