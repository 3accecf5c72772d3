# One Muster node without authentication, for development. Start it with: docker compose up -d
name: muster

services:
  muster:
    image: ${MUSTER_IMAGE:-muster}
    build:
      context: ../../..
      dockerfile: deploy/container/Containerfile
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges]
    stop_grace_period: 60s
    ports:
      - ${MUSTER_PUBLISH_IP:-127.0.0.1}:8848:8848 # Nacos HTTP API
      - ${MUSTER_PUBLISH_IP:-127.0.0.1}:9848:9848 # Nacos gRPC API: always the HTTP port + 1000
      - ${MUSTER_PUBLISH_IP:-127.0.0.1}:8081:8081 # web console
    volumes:
      - data:/var/lib/muster
      # To import files named NAMESPACE/GROUP/DATA-ID at the first start:
      # - ./seed:/etc/muster/seed:ro

volumes:
  data:
