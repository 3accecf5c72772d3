package shared;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** A provider or consumer of ../../migration. Each has its own client of the registry. */
public interface Replica {
  interface Factory {
    Replica create(Properties settings) throws Exception;
  }

  /** Registers, and responds to each call with its name. */
  void provide(String service, int port, String name) throws Exception;

  Traffic.Caller consume(List<String> services) throws Exception;

  /** Deregisters, but still responds. */
  void deregister() throws Exception;

  void stop() throws Exception;

  static void serve(Factory factory) throws Exception {
    Map<String, Replica> replicas = new HashMap<>();
    Map<String, Traffic> traffic = new HashMap<>();
    Commands.serve((op, c) -> {
      String name = c.get("client").asText();
      Replica replica = replicas.get(name);
      switch (op) {
        case "create" -> {
          Properties settings = new Properties();
          c.get("settings").fields()
              .forEachRemaining(field -> settings.put(field.getKey(), field.getValue().asText()));
          replicas.put(name, factory.create(settings));
        }
        case "provide" -> replica.provide(c.get("service").asText(), c.get("port").asInt(), name);
        case "consume" -> {
          List<String> services = List.of(c.get("services").asText().split(","));
          traffic.put(name, new Traffic(services, replica.consume(services)));
        }
        case "report" -> {
          return traffic.get(name).report();
        }
        case "deregister" -> replica.deregister();
        case "stop" -> {
          if (traffic.containsKey(name)) {
            traffic.get(name).stop();
          }
          replicas.remove(name).stop();
        }
        default -> throw new IllegalArgumentException(op);
      }
      return true;
    });
  }
}
