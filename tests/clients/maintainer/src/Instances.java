package muster.maintainer;

import static muster.maintainer.Expect.*;
import static muster.maintainer.Site.*;

import com.alibaba.nacos.api.naming.pojo.Instance;
import com.alibaba.nacos.api.naming.pojo.healthcheck.AbstractHealthChecker;
import com.alibaba.nacos.api.naming.pojo.healthcheck.impl.Http;
import com.alibaba.nacos.api.naming.pojo.maintainer.ClusterInfo;
import java.util.List;
import java.util.Map;

/** Persistent instances, which this client is meant for. */
final class Instances {
  private static Instance instance(int at, double weight) {
    var out = new Instance();
    out.setIp(HOST);
    out.setPort(at);
    out.setWeight(weight);
    out.setEphemeral(false);
    out.addMetadata("own", "1");
    return out;
  }

  private static void noneIsLeft(String service) throws Exception {
    lists(naming.listServices(PUBLIC, "", service), "name");
    lists(naming.listServices("n", "", service), "name");
  }

  static void byAddress() throws Exception {
    String s = "addressed";
    ok(naming.registerInstance(s, HOST, port));
    has(naming.getInstanceDetail(s, HOST, port), "ephemeral", false, "clusterName", "DEFAULT");
    ok(naming.registerInstance("g", s, HOST, port));
    has(naming.getInstanceDetail("g", s, HOST, port), "serviceName", "g@@" + s);
    ok(naming.registerInstance("n", "g", s, HOST, otherPort));
    has(naming.getInstanceDetail("n", "g", s, HOST, otherPort), "port", otherPort);
    ok(naming.deregisterInstance(s, HOST, port));
    ok(naming.deregisterInstance("g", s, HOST, port));
    ok(naming.deregisterInstance("n", "g", s, HOST, otherPort));
    noneIsLeft(s);

    ok(naming.registerInstance(s, HOST, port, "a"));
    has(naming.getInstanceDetail(s, HOST, port, "a"), "clusterName", "a");
    ok(naming.registerInstance("g", s, HOST, port, "b"));
    has(naming.getInstanceDetail("g", s, HOST, port, "b"), "clusterName", "b");
    ok(naming.registerInstance("n", "g", s, HOST, port, "c"));
    has(naming.getInstanceDetail("n", "g", s, HOST, port, "c"), "clusterName", "c");
    refused(404, "no matched ip", () -> naming.getInstanceDetail(s, HOST, port, "c"));
    ok(naming.deregisterInstance(s, HOST, port, "a"));
    ok(naming.deregisterInstance("g", s, HOST, port, "b"));
    ok(naming.deregisterInstance("n", "g", s, HOST, port, "c"));
    noneIsLeft(s);
  }

  static void asObjects() throws Exception {
    String s = "weighed";
    var service = Services.named("n", "h", s);
    var light = instance(port, 0.5);
    ok(naming.registerInstance(s, light));
    ok(naming.registerInstance("g", s, light));
    ok(naming.registerInstance("n", "g", s, light));
    ok(naming.registerInstance(service, light));
    has(naming.getInstanceDetail(service, light), "weight", 0.5, "metadata/own", 1);
    ok(naming.updateInstance(s, instance(port, 2)));
    ok(naming.updateInstance("g", s, instance(port, 3)));
    ok(naming.updateInstance("n", "g", s, instance(port, 4)));
    ok(naming.updateInstance(service, instance(port, 5)));
    lists(naming.listInstances(s, "", false), "weight", 2.0);
    lists(naming.listInstances("g", s, "", false), "weight", 3.0);
    lists(naming.listInstances("n", "g", s, "", false), "weight", 4.0);
    lists(naming.listInstances(service, "", false), "weight", 5.0);
    soon(() -> lists(appNaming.getAllInstances(s), "weight", 2.0));
    light.setEnabled(false);
    ok(naming.partialUpdateInstance(service, light));
    lists(naming.listInstances(service, "", false), "enabled", false);
    ok(naming.deregisterInstance(s, light));
    ok(naming.deregisterInstance("g", s, light));
    ok(naming.deregisterInstance("n", "g", s, light));
    ok(naming.deregisterInstance(service, light));
    noneIsLeft(s);
  }

  static void metadata() throws Exception {
    var service = Services.named("n", "g", "labelled");
    var one = instance(port, 1);
    var other = instance(otherPort, 1);
    ok(naming.registerInstance(service, one));
    ok(naming.registerInstance(service, other));
    var zone = Map.of("zone", "a");
    same(naming.batchUpdateInstanceMetadata(service, List.of(one, other), zone).getUpdated().size(),
        2);
    same(naming.batchDeleteInstanceMetadata(service, List.of(one), zone).getUpdated(),
        List.of(HOST + ":" + port + ":unknown:DEFAULT:persist"));
    same(naming.getInstanceDetail(service, one).getMetadata(), Map.of("own", "1"));
    same(naming.getInstanceDetail(service, other).getMetadata(), Map.of("own", "1", "zone", "a"));
  }

  static void health() throws Exception {
    var service = Services.named(PUBLIC, GROUP, "checked");
    var patient = instance(otherPort, 1);
    ok(naming.registerInstance(service, patient));
    patient.setHealthy(false);
    refused(400, "still working", () -> naming.updateInstanceHealthStatus(service, patient));
    var cluster = new ClusterInfo();
    cluster.setClusterName("DEFAULT");
    cluster.setHealthChecker(new AbstractHealthChecker.None());
    ok(naming.updateCluster(service, cluster));
    ok(naming.updateInstanceHealthStatus(service, patient));
    soon(() -> lists(near.listInstances(service, "", false), "healthy", false));
    lists(near.listInstances(service, "", true), "port");

    var probe = new Http();
    probe.setPath("/nacos/v1/console/health/liveness");
    cluster.setHealthChecker(probe);
    cluster.setUseInstancePortForCheck(false);
    cluster.setHealthyCheckPort(port);
    cluster.setMetadata(Map.of("rack", "7"));
    ok(naming.updateCluster(service, cluster));
    has(naming.getServiceDetail(service).getClusterMap().get("DEFAULT"), "healthyCheckPort", port,
        "useInstancePortForCheck", false, "healthChecker/path", probe.getPath(), "metadata/rack", 7);
  }
}
