package spring;

import java.util.List;
import java.util.Properties;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;
import shared.Replica;
import shared.Traffic;

/** HTTP calls through Spring's load balancer. It also runs with the jars of Spring Cloud Consul. */
public final class Migrating implements Replica {
  @EnableAutoConfiguration
  public static class Beans {
    @Bean
    @LoadBalanced
    RestTemplate byName() {
      return new RestTemplate();
    }

    @Bean
    RouterFunction<ServerResponse> routes(@Value("${replica:}") String name) {
      return RouterFunctions.route().GET("/name", call -> ServerResponse.ok().body(name)).build();
    }
  }

  private final SpringApplicationBuilder application;
  private ConfigurableApplicationContext context;

  private Migrating(Properties settings) {
    application = new SpringApplicationBuilder(Beans.class).properties(settings);
  }

  public static void main(String[] args) throws Exception {
    Replica.serve(Migrating::new);
  }

  @Override
  public void provide(String service, int port, String name) {
    context = application.run(
        "--spring.application.name=" + service, "--server.port=" + port, "--replica=" + name);
  }

  @Override
  public Traffic.Caller consume(List<String> services) {
    context = application.run("--spring.main.web-application-type=none",
        "--spring.cloud.service-registry.auto-registration.enabled=false");
    RestTemplate client = context.getBean(RestTemplate.class);
    return service -> client.getForObject("http://" + service + "/name", String.class);
  }

  @Override
  @SuppressWarnings("unchecked")
  public void deregister() {
    context.getBean(ServiceRegistry.class).deregister(context.getBean(Registration.class));
  }

  @Override
  public void stop() {
    context.close();
  }
}
