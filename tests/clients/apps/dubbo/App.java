package dubbo;

import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import shared.Commands;

/** A provider or a consumer. Registry and metadata centre come from the config centre. */
public final class App {
  private static Greeter remote;

  public static void main(String[] args) throws Exception {
    Commands.serve((op, c) -> switch (op) {
      case "provide" -> provide();
      case "consume" -> consume();
      case "call" -> remote.greet(c.get("name").asText());
      default -> throw new IllegalArgumentException(op);
    });
  }

  private static boolean provide() {
    ServiceConfig<Greeter> service = new ServiceConfig<>();
    service.setInterface(Greeter.class);
    service.setRef(name -> "hello " + name);
    DubboBootstrap.getInstance().service(service).start();
    return service.isExported();
  }

  private static boolean consume() {
    ReferenceConfig<Greeter> reference = new ReferenceConfig<>();
    reference.setInterface(Greeter.class);
    reference.setCheck(false);
    DubboBootstrap.getInstance().reference(reference).start();
    remote = reference.get();
    return true;
  }
}
