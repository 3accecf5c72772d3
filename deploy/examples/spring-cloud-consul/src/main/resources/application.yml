server.port: 7001
spring:
  application.name: shop
  config.import: "consul:"
  cloud:
    consul:
      host: 127.0.0.1
      port: 8500
      config:
        acl-token: ${CONSUL_TOKEN:}
        # Spring waits on its key prefixes in turn, so the default of 55 seconds delays changes.
        watch.wait-time: 2
      discovery:
        acl-token: ${CONSUL_TOKEN:}
        prefer-ip-address: true
        health-check-interval: 5s
        # Without this, instances with a failing check also get calls.
        query-passing: true
    loadbalancer.cache.ttl: 2s
# This health indicator sends no token, so in strict mode it would report the application as down.
management.health.consul.enabled: false
