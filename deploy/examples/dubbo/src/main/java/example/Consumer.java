package example;

import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.RpcException;

/** Calls a provider once a second, and prints the result. */
public final class Consumer {
  public static void main(String[] args) throws InterruptedException {
    ReferenceConfig<Greeter> reference = new ReferenceConfig<>();
    reference.setInterface(Greeter.class);
    reference.setCheck(false); // The provider may start later.
    DubboBootstrap.getInstance().application("consumer").reference(reference).start();
    Greeter greeter = reference.get();

    while (true) {
      try {
        System.out.println(greeter.greet("world"));
      } catch (RpcException failure) {
        System.out.println(failure.getMessage());
      }
      Thread.sleep(1000);
    }
  }
}
