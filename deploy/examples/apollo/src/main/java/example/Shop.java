package example;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** Serves the items of its Apollo release, and calls other services by their names. */
@SpringBootApplication
@RestController
public class Shop {
  public record Settings(String colour, String region, int size) {}

  @Value("${colour}") private volatile String colour;
  @Value("${region:north}") private volatile String region;
  @Value("${pool.size:1}") private volatile int size;

  @GetMapping("/settings")
  public Settings settings() {
    return new Settings(colour, region, size);
  }

  @Bean
  @LoadBalanced
  RestTemplate client() {
    return new RestTemplate();
  }

  @GetMapping("/call/{service}")
  public Settings call(@PathVariable String service) {
    return client().getForObject("http://{service}/settings", Settings.class, service);
  }

  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }
}
