package apollo.client;

import com.ctrip.framework.apollo.Config;
import com.ctrip.framework.apollo.model.ConfigChangeEvent;
import com.ctrip.framework.apollo.spring.annotation.ApolloConfig;
import com.ctrip.framework.apollo.spring.annotation.ApolloConfigChangeListener;
import example.Shop;
import java.util.Map;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import shared.Commands;

/** Runs deploy/examples/apollo with one more bean, which reports three namespaces. */
public class Spring {
  private static Spring running;

  @Autowired private Shop shop;
  @ApolloConfig private Config application;
  @ApolloConfig("common") private Config common;
  @ApolloConfig("pool.yaml") private Config pool;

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
        running = new SpringApplication(Shop.class, Spring.class).run().getBean(Spring.class);
        yield true;
      }
      case "values" -> Plain.values(running.named(command.get("namespace").asText()));
      case "fields" -> running.shop.settings();
      default -> throw new IllegalArgumentException(op);
    });
  }
}
