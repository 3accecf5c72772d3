package example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** Serves the value of a Consul key, and calls other services by their names. */
@SpringBootApplication
public class Shop {
  @Bean
  @LoadBalanced
  RestTemplate client() {
    return new RestTemplate();
  }

  @RestController
  public record Routes(Environment environment, RestTemplate client) {
    @GetMapping("/greeting")
    public String greeting() {
      return environment.getRequiredProperty("greeting") + "\n";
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
