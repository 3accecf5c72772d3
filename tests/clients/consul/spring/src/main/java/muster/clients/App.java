package muster.clients;

import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Tells what Spring Cloud Consul has made of the server's answers. */
@SpringBootApplication
@RestController
public class App {
  private final Environment environment;
  private final DiscoveryClient discovery;

  App(Environment environment, DiscoveryClient discovery) {
    this.environment = environment;
    this.discovery = discovery;
  }

  @GetMapping("/greeting")
  String greeting() {
    return environment.getProperty("greeting", "none");
  }

  @GetMapping("/hosts/{service}")
  List<String> hosts(@PathVariable String service) {
    return discovery.getInstances(service).stream().map(ServiceInstance::getHost).sorted().toList();
  }

  public static void main(String[] arguments) {
    SpringApplication.run(App.class, arguments);
  }
}
