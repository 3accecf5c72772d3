package muster.latest;

import com.alibaba.nacos.api.ai.AiFactory;
import com.alibaba.nacos.api.ai.AiService;
import com.alibaba.nacos.api.ai.listener.AbstractNacosAgentSpecListener;
import com.alibaba.nacos.api.ai.listener.NacosAgentSpecEvent;
import com.alibaba.nacos.api.ai.model.a2a.AgentCard;
import com.alibaba.nacos.api.ai.model.agent.AgentSearchRequest;
import com.alibaba.nacos.api.ai.model.mcp.*;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.utils.json.JsonUtils;
import java.net.HttpURLConnection;
import java.net.URL;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The AI calls of SDK 3.3. Arguments: address, user, password, an admin's token, transport. */
public final class Registries {
  private static AiService client;
  private static String address;
  private static String token;

  private static void same(Object expected, Object got) {
    if (!Objects.equals(expected, got)) {
      throw new AssertionError("expected " + expected + ", got " + got);
    }
  }

  private static void refused(int code, Callable<?> call) throws Exception {
    try {
      call.call();
    } catch (NacosException refusal) {
      if (refusal.getErrCode() != code) {
        throw refusal;
      }
      return;
    }
    throw new AssertionError("not refused with " + code);
  }

  private static <T> T json(Class<T> type, String text) {
    return JsonUtils.toObj(text.replace('\'', '"'), type);
  }

  private static void post(String path) throws Exception {
    var url = new URL("http://" + address + "/nacos/v3/admin/ai/" + path);
    var connection = (HttpURLConnection) url.openConnection();
    connection.setRequestMethod("POST");
    connection.setRequestProperty("accessToken", token);
    same(200, connection.getResponseCode());
  }

  private static String release(String version, boolean asDraft) throws Exception {
    var server = json(McpServerBasicInfo.class, "{'name':'maps','protocol':'mcp-sse',"
        + "'remoteServerConfig':{},'versionDetail':{'version':'" + version + "'}}");
    var resources =
        json(McpResourceSpecification.class, "{'resources':[{'uri':'map://" + version + "'}]}");
    return client.mcp().releaseMcpServer(server, null, resources, null, asDraft);
  }

  private static Object resource() throws Exception {
    return client.mcp().getMcpServer("maps").getResourceSpec().getResources().get(0).get("uri");
  }

  private static void resourcesAndDrafts() throws Exception {
    refused(404, () -> client.mcp().getMcpServer("maps"));
    String id = release("1", false);
    refused(409, () -> release("1", false));
    same(List.of(McpCapability.RESOURCE), client.mcp().getMcpServer("maps").getCapabilities());
    same(id, release("2", true));
    same("map://1", resource());
    refused(404, () -> client.mcp().getMcpServer("maps", "2"));
    post("mcp/submit?mcpName=maps&version=2");
    same("map://2", resource());
  }

  private static void endpoints() throws Exception {
    var mcp = client.mcp();
    for (int port : List.of(7001, 7002)) {
      mcp.registerMcpServerEndpoint("maps", "127.0.0.1", port, "1");
      same(List.of(port), mcp.getMcpServer("maps", "1").getBackendEndpoints().stream()
          .map(McpEndpointInfo::getPort).toList());
    }
    mcp.deregisterMcpServerEndpoint("maps", "127.0.0.1", 7002);
    same(List.of(), mcp.getMcpServer("maps", "1").getBackendEndpoints());
  }

  private static void publishSpec(String description) throws Exception {
    var card = Map.of("name", "clerk", "content", "{}", "description", description);
    post("agentspecs/draft?agentSpecCard="
        + URLEncoder.encode(JsonUtils.toJson(card), StandardCharsets.UTF_8));
    post("agentspecs/submit?agentSpecName=clerk");
  }

  private static void specSubscription() throws Exception {
    var events = new LinkedBlockingQueue<String>();
    publishSpec("first");
    var listener = new AbstractNacosAgentSpecListener() {
      @Override
      public void onEvent(NacosAgentSpecEvent event) {
        events.add(event.getAgentSpec().getDescription());
      }
    };
    same("first", client.agentSpec().subscribeAgentSpec("clerk", listener).getDescription());
    publishSpec("second");
    for (String got = ""; !got.equals("second"); ) {
      got = Objects.requireNonNull(events.poll(60, TimeUnit.SECONDS), "no event for the change");
    }
  }

  /** Without agent discovery, the SDK must fall back to the older calls for cards. */
  private static void agents() throws Exception {
    refused(501, () -> client.agent().searchAgents(new AgentSearchRequest()));
    client.agent().releaseAgentCard(json(AgentCard.class, "{'name':'planner','version':'1',"
        + "'protocolVersion':'0.3.0','preferredTransport':'JSONRPC','url':'http://localhost/'}"));
    same("1", client.agent().getAgentCard("planner").getVersion());
  }

  public static void main(String[] arguments) {
    address = arguments[0];
    token = arguments[3];
    var settings = new Properties();
    settings.putAll(Map.of("serverAddr", address, "username", arguments[1],
        "password", arguments[2], "nacosAiTransportMode", arguments[4],
        "nacosAiAgentSpecCacheUpdateInterval", "100"));
    try {
      client = AiFactory.createAiService(settings);
      resourcesAndDrafts();
      endpoints();
      specSubscription();
      agents();
    } catch (Throwable failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    // The SDK's threads would keep the process alive.
    Runtime.getRuntime().halt(0);
  }
}
