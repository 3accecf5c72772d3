package example;

import org.apache.dubbo.common.config.configcenter.DynamicConfiguration;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/** Greets its callers with the content of the config "greeting". */
public final class Provider {
  private static volatile String greeting;

  public static void main(String[] args) {
    ServiceConfig<Greeter> service = new ServiceConfig<>();
    service.setInterface(Greeter.class);
    service.setRef(name -> greeting + ", " + name);
    DubboBootstrap dubbo = DubboBootstrap.getInstance().application("provider").service(service);
    dubbo.initialize();

    DynamicConfiguration configs =
        dubbo.getApplicationModel().modelEnvironment().getDynamicConfiguration().orElseThrow();
    setGreeting(configs.getConfig("greeting", "dubbo"));
    configs.addListener("greeting", "dubbo", event -> setGreeting(event.getContent()));

    dubbo.start().await();
  }

  /** The content is null if the config does not exist. */
  private static void setGreeting(String content) {
    greeting = content == null ? "Hello" : content.strip();
  }
}
