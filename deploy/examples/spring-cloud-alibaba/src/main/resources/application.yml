server.port: 7001
spring:
  application.name: shop
  config.import: nacos:${spring.application.name}.yml
  cloud:
    nacos:
      server-addr: ${REGISTRY_ADDRESS:127.0.0.1:8848}
      username: ${REGISTRY_USERNAME:}
      password: ${REGISTRY_PASSWORD:}
    # The Nacos client keeps its own list current. This cache would delay changes by 35 seconds.
    loadbalancer.cache.enabled: false
