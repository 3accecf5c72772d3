package muster.maintainer;

import static muster.maintainer.Expect.*;
import static muster.maintainer.Site.*;

import com.alibaba.nacos.api.exception.runtime.NacosDeserializationException;
import com.alibaba.nacos.api.naming.pojo.Service;
import com.alibaba.nacos.api.selector.*;
import java.util.List;
import java.util.Map;

/** Services and their catalog. */
final class Services {
  static Service named(String namespace, String group, String name) {
    var out = new Service();
    out.setNamespaceId(namespace);
    out.setGroupName(group);
    out.setName(name);
    return out;
  }

  static void definitions() throws Exception {
    var whole = named("n", "g", "whole");
    whole.setMetadata(Map.of("k", "0"));
    ok(naming.createService("s"));
    ok(naming.createService("g", "s"));
    ok(naming.createService("n", "g", "s"));
    ok(naming.createService("n", "g", "brief", true));
    ok(naming.createService("n", "g", "half", false, 0.5f));
    ok(naming.createService(whole));
    refused(400, "already exist", () -> naming.createService("s"));
    has(naming.getServiceDetail("n", "g", "half"), "protectThreshold", 0.5, "ephemeral", false);
    has(naming.getServiceDetail(whole), "metadata/k", 0, "namespaceId", "n", "groupName", "g");

    var none = new NoneSelector();
    var label = new ExpressionSelector();
    label.setExpression("CONSUMER.label.zone = PROVIDER.label.zone");
    whole.setMetadata(Map.of("other", "5"));
    ok(naming.updateService("s", Map.of("k", "1"), 0.25f, none));
    ok(naming.updateService("g", "s", Map.of("k", "2"), 0, label));
    ok(naming.updateService("n", "g", "s", Map.of("k", "3"), 0, none));
    ok(naming.updateService("n", "g", "brief", true, Map.of("k", "4"), 0, none));
    ok(naming.updateService(whole));
    has(naming.getServiceDetail("s"), "metadata/k", 1, "protectThreshold", 0.25);
    has(naming.getServiceDetail("g", "s"), "selector/expression", label.getExpression());
    has(naming.getServiceDetail("n", "g", "s"), "metadata/k", 3, "selector/type", "none");
    has(naming.getServiceDetail("n", "g", "brief"), "metadata/k", 4, "ephemeral", true);
    same(naming.getServiceDetail(whole).getMetadata(), whole.getMetadata());

    ok(naming.removeService("s"));
    ok(naming.removeService("g", "s"));
    ok(naming.removeService("n", "g", "s"));
    ok(naming.removeService(whole));
    for (var gone : List.of(named(PUBLIC, GROUP, "s"), named(PUBLIC, "g", "s"),
        named("n", "g", "s"), whole)) {
      refused(400, "not exist", () -> naming.getServiceDetail(gone));
    }
  }

  static void catalog() throws Exception {
    String n = "listed";
    ok(naming.createService(n, "one", "empty"));
    ok(naming.registerInstance(n, "one", "orders", HOST, port));
    ok(naming.registerInstance(n, "two", "users", HOST, port, "east"));
    ok(naming.registerInstance(n, "two", "users", HOST, otherPort, "west"));
    refused(400, "not empty", () -> naming.removeService(n, "one", "orders"));
    lists(naming.listServices(n), "name", "orders", "users");
    has(naming.listServices(n, "tw", "ers"), "totalCount", 1, "pageItems/0/ipCount", 2,
        "pageItems/0/clusterCount", 2);
    var last = naming.listServices(n, "", "", false, 2, 2);
    has(last, "totalCount", 3, "pagesAvailable", 2);
    lists(last, "name", "users");
    lists(naming.listServicesWithDetail(n), "serviceName", "empty", "orders", "users");
    lists(naming.listServicesWithDetail(n, "", "use"), "clusterMap/west/hosts/0/port", otherPort);
    lists(naming.listServicesWithDetail(n, "one", "", 2, 1), "serviceName", "orders");
  }

  /**
   * Three methods forget that answers of v3 have an envelope, those of Java's server too. What
   * they were sent is checked without them; for the list of clients see `Watchers`.
   */
  static void misreadAnswers() throws Exception {
    for (Step step : List.<Step>of(naming::listSelectorTypes, naming::getClientList,
        naming::getHealthCheckers)) {
      try {
        step.run();
        throw new AssertionError("the client reads this answer now: check its result");
      } catch (NacosDeserializationException misread) {
        says(misread.getCause().toString(), "MismatchedInputException");
      }
    }
    says(get("/ns/service/selector/types", Map.of()).toString(), "\"label\"");
    has(get("/ns/health/checkers", Map.of()), "HTTP/expectedResponseCode", 200);
  }
}
