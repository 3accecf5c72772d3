package muster.ai;

import com.alibaba.nacos.api.ai.AiFactory;
import com.alibaba.nacos.api.ai.AiService;
import com.alibaba.nacos.api.ai.listener.*;
import com.alibaba.nacos.api.ai.model.a2a.AgentCard;
import com.alibaba.nacos.api.ai.model.a2a.AgentEndpoint;
import com.alibaba.nacos.api.ai.model.mcp.*;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.common.utils.JacksonUtils;
import com.alibaba.nacos.maintainer.client.ai.AiMaintainerFactory;
import com.alibaba.nacos.maintainer.client.ai.AiMaintainerService;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** What one SDK writes, the other reads. Arguments: address, user, password. */
public final class Main {
  static final String SPACE = "public";
  static AiService client;
  private static AiService overHttp;
  static AiMaintainerService admin;
  /** Each overload counts, and only where a case calls it itself. */
  private static final Set<Method> offered = new HashSet<>();
  private static final Set<Method> called = new HashSet<>();

  interface Step {
    void run() throws Exception;
  }

  static void same(Object expected, Object got) {
    if (!Objects.equals(expected, got)) {
      throw new AssertionError("expected " + expected + ", got " + got);
    }
  }

  static void refused(int code, Step step) throws Exception {
    try {
      step.run();
    } catch (NacosException refusal) {
      same(code, refusal.getErrCode());
      return;
    }
    throw new AssertionError("not refused with " + code);
  }

  static void hear(BlockingQueue<Object> events, Object expected) throws Exception {
    for (Object got = null; !expected.equals(got); ) {
      got = Objects.requireNonNull(events.poll(60, TimeUnit.SECONDS), "not told " + expected);
    }
  }

  static <T> T json(Class<T> type, String text, Object... values) {
    return JacksonUtils.toObj(text.formatted(values).replace('\'', '"'), type);
  }

  static McpServerBasicInfo server(String name, String version) {
    return json(McpServerBasicInfo.class, "{'name':'%s','protocol':'mcp-sse','versionDetail':"
        + "{'version':'%s','is_latest':true},'remoteServerConfig':{'exportPath':'/sse'}}",
        name, version);
  }

  static McpEndpointSpec direct(int port) {
    return json(McpEndpointSpec.class,
        "{'type':'DIRECT','data':{'address':'127.0.0.1','port':'%d'}}", port);
  }

  static List<Integer> ports(McpServerDetailInfo of) {
    return of.getBackendEndpoints().stream().map(McpEndpointInfo::getPort).toList();
  }

  private static void releasedServers() throws Exception {
    refused(404, () -> client.getMcpServer("weather"));
    var tools = json(McpToolSpecification.class,
        "{'tools':[{'name':'rain','inputSchema':{'minimum':0.7}}]}");
    String id = client.releaseMcpServer(server("weather", "1"), tools);
    refused(409, () -> client.releaseMcpServer(server("weather", "1"), tools));
    same(0.7, admin.getMcpServerDetail(SPACE, null, id, null).getToolSpec().getTools().get(0)
        .getInputSchema().get("minimum"));
    var events = new LinkedBlockingQueue<Object>();
    var listener = new AbstractNacosMcpServerListener() {
      @Override
      public void onEvent(NacosMcpServerEvent event) {
        events.add(ports(event.getMcpServerDetailInfo()));
      }
    };
    same(id, client.subscribeMcpServer("weather", listener).getId());
    client.registerMcpServerEndpoint("weather", "127.0.0.1", 7001, "1");
    hear(events, List.of(7001));
    same(id, client.releaseMcpServer(server("weather", "2"), null, direct(7002)));
    hear(events, List.of(7002));
    client.unsubscribeMcpServer("weather", listener);
    client.deregisterMcpServerEndpoint("weather", "127.0.0.1", 7001);
    same(List.of(), ports(client.getMcpServer("weather", "1")));
  }

  private static void maintainedServers() throws Exception {
    String id = admin.createLocalMcpServer("kept-files", "1", "reads files");
    same(id, client.getMcpServer("kept-files").getId());
    admin.createRemoteMcpServer("kept-maps", "1", "mcp-sse", direct(7003));
    same(2, admin.searchMcpServer("kept").getTotalCount());
    same(0, admin.listMcpServer("kept", 1, 10).getTotalCount());
    same("reads files",
        admin.listMcpServer("kept-files", 1, 10).getPageItems().get(0).getDescription());
    admin.updateMcpServer("kept-maps", server("kept-maps", "1"), null, direct(7004));
    same(List.of(7003, 7004), ports(admin.getMcpServerDetail("kept-maps")));
    admin.updateMcpServer(SPACE, "kept-maps", true, server("kept-maps", "1"), null, direct(7005),
        true);
    admin.updateMcpServer("kept-maps", false, server("kept-maps", "2"), null, direct(7006));
    same(List.of(7005), ports(client.getMcpServer("kept-maps")));
    same(true, admin.deleteMcpServer(SPACE, "kept-maps", null, "1"));
    same("2", client.getMcpServer("kept-maps").getVersion());
    same(true, admin.deleteMcpServer("kept-maps"));
    refused(404, () -> client.getMcpServer("kept-maps"));
  }

  static AgentCard card(String name, String version) {
    return json(AgentCard.class, "{'name':'%s','version':'%s','protocolVersion':'0.3.0',"
        + "'preferredTransport':'JSONRPC','url':'http://localhost/own'}", name, version);
  }

  private static AgentEndpoint endpoint(int port) {
    return json(AgentEndpoint.class, "{'address':'127.0.0.1','port':%d,'version':'1'}", port);
  }

  private static void releasedAgents() throws Exception {
    String name = "travel agent 7";
    refused(404, () -> client.getAgentCard(name));
    client.releaseAgentCard(card(name, "1"));
    var events = new LinkedBlockingQueue<Object>();
    var listener = new AbstractNacosAgentCardListener() {
      @Override
      public void onEvent(NacosAgentCardEvent event) {
        events.add(event.getAgentCard().getUrl());
      }
    };
    same("http://localhost/own", client.subscribeAgentCard(name, listener).getUrl());
    client.registerAgentEndpoint(name, "1", "127.0.0.1", 7010, "JSONRPC", "a2a", true);
    hear(events, "https://127.0.0.1:7010/a2a");
    same("http://localhost/own", client.getAgentCard(name, "1", "URL").getUrl());
    client.deregisterAgentEndpoint(name, "1", "127.0.0.1", 7010);
    hear(events, "http://localhost/own");
    client.unsubscribeAgentCard(name, listener);
    client.registerAgentEndpoint(name, List.of(endpoint(7011), endpoint(7012)));
    same(2, admin.getAgentCard(name).getAdditionalInterfaces().size());
    client.releaseAgentCard(card(name, "2"), "URL", true);
    same(false, client.getAgentCard(name, "1").isLatestVersion());
  }

  private static void maintainedAgents() throws Exception {
    same(true, admin.registerAgent(card("clerk", "1")));
    same(true, admin.updateAgentCard(card("clerk", "2"), SPACE, false));
    same("1", client.getAgentCard("clerk").getVersion());
    admin.updateAgentCard(card("clerk", "3"));
    same(List.of(false, false, true),
        admin.listAllVersionOfAgent("clerk").stream().map(each -> each.isLatest()).toList());
    same("3",
        admin.searchAgentCardsByName("ler").getPageItems().get(0).getLatestPublishedVersion());
    same(1, admin.listAgentCards(SPACE, "clerk", 1, 10).getTotalCount());
    admin.deleteAgent("clerk", SPACE, "3");
    same("2", admin.getAgentCard("clerk").getVersion());
    admin.deleteAgent("clerk");
    refused(404, () -> client.getAgentCard("clerk"));
  }

  private static void prompts() throws Exception {
    var kept = admin.prompt();
    same(true, kept.publishPrompt(SPACE, "greet", "1.0.0", "Hi {{who}}", "first", "greets", "a,b",
        "[{\"name\":\"who\",\"defaultValue\":\"you\"}]"));
    kept.bindLabel(SPACE, "greet", "stable", "1.0.0");
    var events = new LinkedBlockingQueue<Object>();
    var listener = new AbstractNacosPromptListener() {
      @Override
      public void onEvent(NacosPromptEvent event) {
        events.add(event.getPrompt().getTemplate());
      }
    };
    same("Hi you", client.subscribePrompt("greet", null, null, listener).render(Map.of()));
    kept.publishPrompt("greet", "1.1.0", "Hello", "second");
    hear(events, "Hello");
    client.unsubscribePrompt("greet", null, null, listener);
    for (AiService each : List.of(client, overHttp)) {
      same("Hello", each.getPrompt("greet").getTemplate());
      same("1.0.0", each.getPromptByLabel("greet", "stable").getVersion());
      same("Hi {{who}}", each.getPromptByVersion("greet", "1.0.0").getTemplate());
    }
    same("first", kept.queryPromptDetail(SPACE, "greet", null, "stable").getCommitMsg());
    same("second", kept.listPromptVersions("greet", 1, 1).getPageItems().get(0).getCommitMsg());
    kept.unbindLabel(SPACE, "greet", "stable");
    kept.updatePromptMetadata(SPACE, "greet", "says hello");
    same(Map.of("latest", "1.1.0"), kept.getPromptMeta("greet").getLabels());
    same("says hello",
        kept.listPrompts(SPACE, "gre", "blur", "b", 1, 9).getPageItems().get(0).getDescription());
    same(0, kept.listPrompts(SPACE, "gre", "blur", "c", 1, 9).getTotalCount());
    same(true, kept.deletePrompt("greet"));
    refused(404, () -> client.getPrompt("greet"));
  }

  static byte[] zipped(Map<String, String> files) throws Exception {
    var bytes = new ByteArrayOutputStream();
    try (var out = new ZipOutputStream(bytes)) {
      for (var file : files.entrySet()) {
        out.putNextEntry(new ZipEntry(file.getKey()));
        out.write(file.getValue().getBytes(StandardCharsets.ISO_8859_1));
      }
    }
    return bytes.toByteArray();
  }

  private static Map<String, String> unzipped(byte[] bytes) throws Exception {
    var files = new HashMap<String, String>();
    try (var in = new ZipInputStream(new ByteArrayInputStream(bytes))) {
      for (var file = in.getNextEntry(); file != null; file = in.getNextEntry()) {
        files.put(file.getName(), new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
      }
    }
    return files;
  }

  private static void skills() throws Exception {
    var kept = admin.skill();
    var files = Map.of("pdf/SKILL.md", "---\nname: pdf\ndescription: fills forms\n---\nDo so.",
        "pdf/assets/logo.bin", "\u00ff\0\u00fe\1");
    same("pdf", kept.uploadSkillFromZip(zipped(files)));
    refused(404, () -> client.downloadSkillZip("pdf"));
    String first = kept.submit(SPACE, "pdf", null);
    same(files, unzipped(client.downloadSkillZip("pdf")));
    same("2.0.0", kept.createDraft(SPACE, "pdf", first, "2.0.0"));
    same("fills forms", kept.getSkillVersionDetail("pdf", "2.0.0").getDescription());
    kept.updateDraft(SPACE, "{\"name\":\"pdf\",\"skillMd\":\"anew\"}", null);
    kept.forcePublish(SPACE, "pdf", "2.0.0", false);
    same(files, unzipped(client.downloadSkillZip("pdf")));
    kept.publish(SPACE, "pdf", "2.0.0", true);
    same(Map.of("pdf/SKILL.md", "anew"), unzipped(client.downloadSkillZip("pdf")));
    kept.updateLabels(SPACE, "pdf", "{\"old\":\"" + first + "\"}");
    same(files, unzipped(client.downloadSkillZipByLabel("pdf", "old")));
    same(files, unzipped(client.downloadSkillZipByVersion("pdf", first)));
    kept.changeOnlineStatus(SPACE, "pdf", null, first, false);
    refused(404, () -> client.downloadSkillZipByVersion("pdf", first));
    kept.changeOnlineStatus(SPACE, "pdf", "skill", null, false);
    refused(404, () -> client.downloadSkillZip("pdf"));
    same("2.0.1", kept.createDraft(SPACE, "{\"name\":\"pdf\",\"skillMd\":\"third\"}"));
    kept.deleteDraft(SPACE, "pdf");
    same(List.of("online", "offline"),
        kept.getSkillMeta("pdf").getVersions().stream().map(each -> each.getStatus()).toList());
    kept.updateBizTags(SPACE, "pdf", "[\"office\"]");
    kept.updateScope(SPACE, "pdf", "PRIVATE");
    var row = kept.listSkills("pd", 1, 10).getPageItems().get(0);
    same(List.of("[\"office\"]", "PRIVATE"), List.of(row.getBizTags(), row.getScope()));
    kept.deleteSkill("pdf");
    same(0, kept.listSkills("pd", 1, 10).getTotalCount());
  }

  private static Properties settings(String[] arguments, String transport) {
    var out = new Properties();
    out.putAll(Map.of("serverAddr", arguments[0], "username", arguments[1],
        "password", arguments[2], "nacosAiTransportMode", transport,
        "nacosAiRequestTimeout", "30000"));
    for (String kind : List.of("McpServer", "AgentCard", "Prompt")) {
      out.put("nacosAi" + kind + "CacheUpdateInterval", "200");
    }
    return out;
  }

  /** The services that it hands out are counted, too. */
  private static <T> T counted(Class<T> type, Object real) {
    offered.addAll(List.of(type.getMethods()));
    InvocationHandler handler = (proxy, method, arguments) -> {
      called.add(method);
      try {
        Object result = method.invoke(real, arguments);
        Class<?> given = method.getReturnType();
        return given.getPackage() == type.getPackage() ? counted(given, result) : result;
      } catch (InvocationTargetException thrown) {
        throw thrown.getCause();
      }
    };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static void noneIsLeftOut() {
    same(List.of(), offered.stream().filter(method -> !called.contains(method))
        .map(Method::toString).sorted().toList());
    System.out.println(offered.size() + " methods of maintainers were called");
  }

  public static void main(String[] arguments) throws Exception {
    admin = counted(AiMaintainerService.class,
        AiMaintainerFactory.createAiMaintainerService(settings(arguments, "http")));
    client = AiFactory.createAiService(settings(arguments, "grpc"));
    overHttp = AiFactory.createAiService(settings(arguments, "http"));
    var cases = new LinkedHashMap<String, Step>();
    cases.put("released servers", Main::releasedServers);
    cases.put("maintained servers", Main::maintainedServers);
    cases.put("released agents", Main::releasedAgents);
    cases.put("maintained agents", Main::maintainedAgents);
    cases.put("prompts", Main::prompts);
    cases.put("skills", Main::skills);
    cases.put("uploaded agent specs", Specs::uploads);
    cases.put("subscribed agent specs", Specs::subscriptions);
    cases.put("overloads for servers", Overloads::servers);
    cases.put("overloads for agents", Overloads::agents);
    cases.put("overloads for prompts", Overloads::prompts);
    cases.put("overloads for skills", Overloads::skills);
    cases.put("no method is left out", Main::noneIsLeftOut);
    int failed = 0;
    for (var each : cases.entrySet()) {
      try {
        each.getValue().run();
        System.out.println("ok: " + each.getKey());
      } catch (Exception | AssertionError | LinkageError problem) {
        failed++;
        System.out.println("FAIL: " + each.getKey() + ": " + problem);
        problem.printStackTrace(System.out);
      }
    }
    System.out.printf("%d passed, %d failed, 0 skipped%n", cases.size() - failed, failed);
    Runtime.getRuntime().halt(failed == 0 ? 0 : 1);
  }
}
