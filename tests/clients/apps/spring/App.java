package spring;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;
import shared.Commands;

/** Serves a value of its config, and calls itself by the name that it registers. */
@SpringBootApplication
public class App {
  private static ConfigurableApplicationContext context;

  @RestController
  @RefreshScope
  public static class Greeting {
    @Value("${greeting}")
    private String text;

    @GetMapping("/greeting")
    public String get() {
      return text;
    }
  }

  @Bean
  @LoadBalanced
  RestTemplate byName() {
    return new RestTemplate();
  }

  public static void main(String[] args) throws Exception {
    Commands.serve((op, c) -> switch (op) {
      case "start" -> {
        context = SpringApplication.run(App.class);
        yield true;
      }
      case "call" ->
          context.getBean(RestTemplate.class).getForObject("http://shop/greeting", String.class);
      case "services" -> context.getBean(DiscoveryClient.class).getServices();
      case "stop" -> SpringApplication.exit(context);
      default -> throw new IllegalArgumentException(op);
    });
  }
}
