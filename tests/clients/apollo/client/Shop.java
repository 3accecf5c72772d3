package apollo.client;

import com.ctrip.framework.apollo.Config;
import com.ctrip.framework.apollo.model.ConfigChangeEvent;
import com.ctrip.framework.apollo.spring.annotation.ApolloConfig;
import com.ctrip.framework.apollo.spring.annotation.ApolloConfigChangeListener;
import java.util.Map;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import shared.Commands;

/** A Spring Boot application whose fields come from three namespaces. */
@SpringBootApplication
public class Shop {
  private static Shop running;

  @ApolloConfig private Config application;
  @ApolloConfig("common") private Config common;
  @ApolloConfig("pool.yaml") private Config pool;

  @Value("${colour}") private volatile String colour;
  @Value("${region}") private volatile String region;
  @Value("${pool.size}") private volatile int size;

  @ApolloConfigChangeListener({"application", "common", "pool.yaml"})
  private void changed(ConfigChangeEvent event) {
    Plain.tell(event);
  }

  private Config named(String namespace) {
    return Map.of("application", application, "common", common, "pool.yaml", pool).get(namespace);
  }

  public static void main(String[] args) throws Exception {
    Commands.serve((op, command) -> switch (op) {
      case "start" -> {
        running = SpringApplication.run(Shop.class).getBean(Shop.class);
        yield true;
      }
      case "values" -> Plain.values(running.named(command.get("namespace").asText()));
      case "fields" ->
          Map.of("colour", running.colour, "region", running.region, "size", running.size);
      default -> throw new IllegalArgumentException(op);
    });
  }
}
