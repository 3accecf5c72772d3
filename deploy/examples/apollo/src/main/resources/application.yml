server.port: 7001
app.id: shop
apollo:
  meta: http://127.0.0.1:8080
  bootstrap.enabled: true
  bootstrap.namespaces: application
  cache-dir: ${user.home}/.cache/apollo
spring:
  application.name: shop
  cloud:
    nacos:
      server-addr: ${REGISTRY_ADDRESS:127.0.0.1:8848}
      username: ${REGISTRY_USERNAME:}
      password: ${REGISTRY_PASSWORD:}
    # The Nacos client keeps its own list current. This cache would delay changes by 35 seconds.
    loadbalancer.cache.enabled: false
