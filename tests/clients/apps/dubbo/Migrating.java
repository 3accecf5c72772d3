package dubbo;

import example.Greeter;
import java.util.List;
import java.util.Properties;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.qos.command.impl.Offline;
import org.apache.dubbo.rpc.model.FrameworkModel;
import shared.Replica;
import shared.Traffic;

/** Dubbo calls without retries. Its settings and caches are global, so a JVM has one replica. */
public final class Migrating implements Replica {
  private Migrating(Properties settings) {
    System.getProperties().putAll(settings);
  }

  public static void main(String[] args) throws Exception {
    Replica.serve(Migrating::new);
  }

  @Override
  public void provide(String application, int port, String name) {
    ServiceConfig<Greeter> service = new ServiceConfig<>();
    service.setInterface(Greeter.class);
    service.setRef(caller -> name);
    DubboBootstrap.getInstance().application(application)
        .protocol(new ProtocolConfig("dubbo", port)).service(service).start();
  }

  @Override
  public Traffic.Caller consume(List<String> services) {
    ReferenceConfig<Greeter> reference = new ReferenceConfig<>();
    reference.setInterface(Greeter.class);
    reference.setCluster("failfast");
    reference.setLoadbalance("roundrobin");
    reference.setTimeout(30_000);
    DubboBootstrap.getInstance().application("consumer").reference(reference).start();
    Greeter remote = reference.get();
    return remote::greet;
  }

  @Override
  public void deregister() {
    new Offline(FrameworkModel.defaultModel()).offline(".*");
  }

  @Override
  public void stop() {
    DubboBootstrap.getInstance().stop();
  }
}
