package example;

import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** Serves a value of its config, and calls other services by their names. */
@SpringBootApplication
public class Shop {
  @RestController
  @RefreshScope
  public static class Greeting {
    @Value("${greeting}")
    private String text;

    @GetMapping("/greeting")
    public String get() {
      return text + "\n";
    }
  }

  @Bean
  @LoadBalanced
  RestTemplate client() {
    return new RestTemplate();
  }

  @RestController
  public record Caller(RestTemplate client, DiscoveryClient discovery) {
    @GetMapping("/services")
    public List<String> services() {
      return discovery.getServices();
    }

    @GetMapping("/call/{service}")
    public String call(@PathVariable String service) {
      return client.getForObject("http://{service}/greeting", String.class, service);
    }
  }

  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }
}
