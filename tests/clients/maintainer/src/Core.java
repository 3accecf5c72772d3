package muster.maintainer;

import static muster.maintainer.Expect.*;
import static muster.maintainer.Site.*;

import com.alibaba.nacos.api.NacosFactory;
import java.util.*;

/** What the services of configs and of naming have in common. */
final class Core {
  static void state() throws Exception {
    yes(configs.liveness());
    yes(naming.readiness());
    has(configs.getServerState(), "startup_mode", nodes.size() == 1 ? "standalone" : "cluster",
        "server_port", port);
  }

  static void namespaces() throws Exception {
    yes(configs.createNamespace("dev", "Development", "for trials"));
    yes(naming.createNamespace("Drawn", "without an id"));
    refused(400, "exist", () -> configs.createNamespace("dev", "Again", "twice"));
    lists(configs.getNamespaceList(), "namespaceShowName", PUBLIC, "Development", "Drawn");
    yes(configs.checkNamespaceIdExist("dev"));
    yes(configs.updateNamespace("dev", "Tests", "renamed"));
    yes(configs.publishConfig("a", GROUP, "dev", "counted"));
    has(configs.getNamespace("dev"), "namespaceShowName", "Tests", "namespaceDesc", "renamed",
        "configCount", 1);
    yes(configs.deleteNamespace("dev"));
    same(configs.checkNamespaceIdExist("dev"), false);
    refused(404, "not exist", () -> configs.getNamespace("dev"));
  }

  static void plugins() throws Exception {
    var ofAuth = configs.listPlugins("auth");
    says(ofAuth.toString(), "auth:nacos");
    ofAuth.forEach(plugin -> has(plugin, "pluginType", "auth"));
    yes(configs.listPlugins(null).containsAll(ofAuth));
    var before = configs.getPluginDetail("auth", "nacos");
    has(before, "pluginId", "auth:nacos");
    refused(404, "not found", () -> configs.getPluginDetail("auth", "none"));
    var everywhere = new HashMap<String, Boolean>();
    nodes.forEach(node -> everywhere.put(node, true));
    soon(() -> same(configs.getPluginAvailability("auth", "nacos"), everywhere));
    // They are built in, and only settings change them.
    for (Step step : List.<Step>of(
        () -> configs.updatePluginStatus("auth", "nacos", false),
        () -> configs.updatePluginStatus("auth", "nacos", false, true),
        () -> configs.updatePluginConfig("auth", "nacos", Map.of("a", "b")),
        () -> configs.updatePluginConfig("auth", "nacos", Map.of("a", "b"), true))) {
      refused(400, "setting", step);
    }
    same(configs.getPluginDetail("auth", "nacos"), before);
  }

  static void logLevels() throws Exception {
    says(configs.setLogLevel("config-server", "DEBUG"), "success");
    ok(naming.setLogLevel("naming-main", "TRACE"));
    configs.updateLogLevel("core", "INFO");
    refused(400, "", () -> configs.updateLogLevel("core", "LOUD"));
  }

  /** The application has one for configs and one for naming. It knows one node, and comes back. */
  static void connections() throws Exception {
    var before = near.getCurrentClients();
    lists(before, "metaInfo/labels/module", "config", "naming");
    lists(before, "metaInfo/connectionId", before.keySet().toArray());
    var load = configs.getClusterLoaderMetrics();
    has(load, "total", 2, "max", 2, "memberCount", nodes.size(), "completed", true);
    lists(load.getDetail(), "address", nodes.toArray());

    String moved = before.keySet().iterator().next();
    same(near.reloadSingleClient(moved, lastNode()), null);
    soon(() -> replaced(near.getCurrentClients().keySet(), Set.of(moved)));
    var all = near.getCurrentClients().keySet();
    same(near.reloadConnectionCount(0, null), null);
    soon(() -> replaced(near.getCurrentClients().keySet(), all));

    // With fewer connections than nodes none has too few.
    NacosFactory.createNamingService(lastNode());
    soon(() -> same(near.getCurrentClients().size(), 3));
    var uneven = near.getCurrentClients().keySet();
    same(configs.smartReloadCluster("0"), null);
    soon(() -> same(near.getCurrentClients().keySet().containsAll(uneven), nodes.size() == 1));
  }

  private static void replaced(Set<String> now, Set<String> old) {
    same(now.size(), 2);
    yes(Collections.disjoint(now, old));
  }

  static void members() throws Exception {
    soon(() -> lists(configs.listClusterNodes("", "UP"), "address", nodes.toArray()));
    lists(configs.listClusterNodes(lastNode(), null), "address", lastNode());
    lists(configs.listClusterNodes(null, "DOWN"), "address");
    yes(configs.publishConfig("numbered", "1"));
    long id = configs.getConfig("numbered").getId();
    yes(configs.getIdGenerators().stream().anyMatch(each -> each.getInfo().getCurrentId() >= id));
    refused(400, "lookup.type", () -> configs.updateLookupMode("address-server"));
    refused(400, "musterctl backup", () -> configs.raftOps("doSnapshot", lastNode(), ""));
    if (nodes.size() == 1) {
      refused(400, "alone", () -> configs.raftOps("transferLeader", lastNode(), ""));
    } else {
      yes(configs.updateLookupMode("file"));
      // A young cluster is spreading its leaders, which may get in between.
      soon(() -> same(configs.raftOps("transferLeader", lastNode(), ""), null));
    }
  }
}
