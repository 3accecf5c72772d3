package muster.maintainer;

import static muster.maintainer.Expect.*;
import static muster.maintainer.Site.*;

import com.alibaba.nacos.api.config.listener.AbstractListener;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** What is shown of the application; in a cluster, by another node than its own. */
final class Watchers {
  static void listeners() throws Exception {
    var heard = new AtomicReference<String>();
    appConfigs.addListener("heard", GROUP, new AbstractListener() {
      @Override
      public void receiveConfigInfo(String content) {
        heard.set(content);
      }
    });
    yes(configs.publishConfig("heard", "news"));
    soon(() -> same(heard.get(), "news"));
    String md5 = Configs.md5("news");
    soon(() -> same(configs.getListeners("heard", GROUP).getListenersStatus(), Map.of(HOST, md5)));
    same(configs.getListeners("heard", GROUP, PUBLIC, false).getListenersStatus(),
        nodes.size() == 1 ? Map.of(HOST, md5) : Map.of());
    has(configs.getAllSubClientConfigByIp(HOST, false, PUBLIC, true), "queryType", "ip",
        "listenersStatus/heard+DEFAULT_GROUP+public", md5);
    same(configs.getAllSubClientConfigByIp(HOST, false, "n", true).getListenersStatus(), Map.of());
    var asked = Map.of("ip", HOST, "dataId", "heard", "groupName", GROUP, "namespaceId", PUBLIC);
    soon(() -> says(get("/cs/metrics/cluster", asked).toString(), "news:" + md5));
  }

  static void subscribers() throws Exception {
    appNaming.registerInstance("offered", HOST, port, "east");
    appNaming.subscribe("wanted", event -> {});
    soon(() -> lists(near.getSubscribers("wanted"), "ip", HOST));
    lists(near.getSubscribers(GROUP, "wanted"), "appName", "shop");
    lists(near.getSubscribers(PUBLIC, GROUP, "wanted"), "serviceName", "wanted");
    var beyond = near.getSubscribers(PUBLIC, GROUP, "wanted", 2, 1);
    has(beyond, "totalCount", 1);
    lists(beyond, "ip");
    lists(naming.getSubscribers(PUBLIC, GROUP, "wanted", 1, 9, true), "groupName", GROUP);
    has(naming.getSubscribers(Services.named(PUBLIC, GROUP, "wanted"), 1, 9, false),
        "totalCount", nodes.size() == 1 ? 1 : 0);
  }

  /** Of what `subscribers` has set up. */
  static void clients() throws Exception {
    soon(() -> lists(naming.getPublishedClientList(PUBLIC, GROUP, "offered", HOST, port),
        "clusterName", "east"));
    lists(naming.getPublishedClientList(PUBLIC, GROUP, "offered", HOST, otherPort), "ip");
    // A port has to be given: for none the client sends the word "null".
    var publishers = naming.getPublishedClientList(PUBLIC, GROUP, "offered", null, port);
    lists(publishers, "port", port);
    String id = publishers.get(0).getClientId();
    says(get("/ns/client/list", Map.of()).toString(), id);
    has(naming.getClientDetail(id), "clientId", id, "ephemeral", true, "clientType", "connection");
    has(near.getClientDetail(id), "clientIp", HOST, "connectType", "GRPC");
    refused(404, "not exist", () -> naming.getClientDetail("nobody"));
    has(naming.getPublishedServiceList(id), "0/serviceName", "offered",
        "0/publisherInfo/port", port);
    has(near.getSubscribeServiceList(id), "0/serviceName", "wanted",
        "0/subscriberInfo/appName", "shop");
    lists(near.getSubscribeClientList(PUBLIC, GROUP, "wanted", HOST, 0), "clientId", id);
    has(near.getMetrics(false), "status", "UP", "instanceCount", 1, "subscribeCount", 1,
        "connectionBasedClientCount", 1);
    same(near.getMetrics(true).getInstanceCount(), null);
  }
}
