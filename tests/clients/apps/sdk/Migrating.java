package sdk;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import shared.Replica;
import shared.Traffic;

/** HTTP calls with a plain nacos-client. It also runs with the jars of 1.4 and 2.x. */
public final class Migrating implements Replica {
  private static final String HOST = "127.0.0.1";

  private final NamingService naming;
  private final Map<String, Integer> turns = new HashMap<>();
  private HttpServer server;
  private String provided;

  private Migrating(Properties settings) throws Exception {
    naming = NacosFactory.createNamingService(settings);
  }

  public static void main(String[] args) throws Exception {
    Replica.serve(Migrating::new);
  }

  @Override
  public void provide(String service, int port, String name) throws Exception {
    server = HttpServer.create(new InetSocketAddress(HOST, port), 0);
    server.createContext("/", exchange -> {
      exchange.sendResponseHeaders(200, name.length());
      exchange.getResponseBody().write(name.getBytes(UTF_8));
      exchange.close();
    });
    server.start();
    provided = service;
    naming.registerInstance(service, HOST, port);
  }

  @Override
  public Traffic.Caller consume(List<String> services) throws Exception {
    for (String service : services) {
      // This also notices a list that is empty only between two calls.
      naming.subscribe(service, event -> {
        if (((NamingEvent) event).getInstances().stream().noneMatch(Instance::isHealthy)) {
          Traffic.fail(service, "the listener got no healthy instance");
        }
      });
    }
    return this::call;
  }

  /** Uses a socket, because the JDK's HTTP clients repeat some failed requests. */
  private String call(String service) throws Exception {
    List<Instance> listed = naming.selectInstances(service, true);
    if (listed.isEmpty()) {
      throw new IllegalStateException("the list is empty");
    }
    Instance chosen = listed.get(turns.merge(service, 1, Integer::sum) % listed.size());
    try (Socket socket = new Socket(chosen.getIp(), chosen.getPort())) {
      socket.getOutputStream().write("GET /name HTTP/1.0\r\n\r\n".getBytes(UTF_8));
      String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
      if (!response.startsWith("HTTP/1.1 200")) {
        throw new IOException("unexpected response: " + response);
      }
      return response.substring(response.lastIndexOf('\n') + 1);
    }
  }

  @Override
  public void deregister() throws Exception {
    naming.deregisterInstance(provided, HOST, server.getAddress().getPort());
  }

  @Override
  public void stop() throws Exception {
    if (server != null) {
      server.stop(0);
    }
    naming.shutDown();
  }
}
