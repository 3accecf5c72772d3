package muster.maintainer;

import static muster.maintainer.Expect.*;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.common.utils.JacksonUtils;
import com.alibaba.nacos.maintainer.client.NacosMaintainerFactory;
import com.alibaba.nacos.maintainer.client.config.ConfigMaintainerService;
import com.alibaba.nacos.maintainer.client.model.HttpRequest;
import com.alibaba.nacos.maintainer.client.naming.*;
import com.alibaba.nacos.maintainer.client.remote.ClientHttpProxy;
import com.fasterxml.jackson.databind.JsonNode;
import java.lang.reflect.*;
import java.util.*;

/** The nodes, their maintainers, and an application that works at the last node. */
final class Site {
  static final String HOST = "127.0.0.1";
  static final String PUBLIC = "public";
  static final String GROUP = "DEFAULT_GROUP";

  static List<String> nodes;
  /** Persistent instances are probed: these are ports of the first node. */
  static int port, otherPort;
  /** At the first node. */
  static ConfigMaintainerService configs;
  static NamingMaintainerService naming;
  /** At the node of the application. */
  static NamingMaintainerService near;
  static ConfigService appConfigs;
  static NamingService appNaming;

  /** Each overload counts, and only where a case calls it itself. */
  static final Set<Method> offered = new HashSet<>();
  static final Set<Method> called = new HashSet<>();

  private static ClientHttpProxy http;

  static void open(List<String> addresses, List<String> user) throws Exception {
    nodes = addresses;
    port = Integer.parseInt(nodes.get(0).split(":")[1]);
    otherPort = port + 1000;
    var first = at(nodes.get(0), user);
    configs = counted(ConfigMaintainerService.class, user.isEmpty()
        ? NacosMaintainerFactory.createConfigMaintainerService(nodes.get(0))
        : NacosMaintainerFactory.createConfigMaintainerService(first));
    naming = counted(NamingMaintainerService.class, user.isEmpty()
        ? NamingMaintainerFactory.createNamingMaintainerService(nodes.get(0))
        : NamingMaintainerFactory.createNamingMaintainerService(first));
    near = counted(NamingMaintainerService.class,
        NamingMaintainerFactory.createNamingMaintainerService(at(lastNode(), user)));
    http = new ClientHttpProxy(first);
    System.setProperty("project.name", "shop");
    appConfigs = NacosFactory.createConfigService(at(lastNode(), user));
    appNaming = NacosFactory.createNamingService(at(lastNode(), user));
    soon(() -> same(appNaming.getServerStatus(), "UP"));
  }

  static String lastNode() {
    return nodes.get(nodes.size() - 1);
  }

  /** `user`: a name and a password, or nothing. */
  static Properties at(String address, List<String> user) {
    var out = new Properties();
    out.put("serverAddr", address);
    if (!user.isEmpty()) {
      out.put("username", user.get(0));
      out.put("password", user.get(1));
    }
    return out;
  }

  /** The `data` of a GET below /v3/admin that the client has no working method for. */
  static JsonNode get(String path, Map<String, String> parameters) throws NacosException {
    var request = new HttpRequest.Builder().setHttpMethod("GET").setPath("/v3/admin" + path)
        .setParamValue(parameters).build();
    return JacksonUtils.toObj(http.executeSyncHttpRequest(request).getData()).get("data");
  }

  private static <T> T counted(Class<T> type, T real) {
    offered.addAll(List.of(type.getMethods()));
    InvocationHandler handler = (proxy, method, arguments) -> {
      called.add(method);
      try {
        return method.invoke(real, arguments);
      } catch (InvocationTargetException thrown) {
        throw thrown.getCause();
      }
    };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
