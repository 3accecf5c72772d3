package muster.ai;

import static muster.ai.Main.*;

import com.alibaba.nacos.api.ai.model.mcp.*;
import com.alibaba.nacos.api.model.Page;
import com.alibaba.nacos.maintainer.client.ai.A2aMaintainerService;
import com.alibaba.nacos.maintainer.client.ai.McpMaintainerService;
import java.util.List;
import java.util.Map;

/** The maintainers' further forms of each call. Names with `0` sort before those of other cases. */
final class Overloads {
  private static final String OTHER = "other";
  private static final McpToolSpecification TOOLS =
      json(McpToolSpecification.class, "{'tools':[{'name':'saw'}]}");

  private static <T> T first(Page<T> page) {
    return page.getPageItems().get(0);
  }

  static void servers() throws Exception {
    var local = json(McpServerBasicInfo.class,
        "{'name':'03','protocol':'stdio','versionDetail':{'version':'1'}}");
    var remote = json(McpServerRemoteServiceConfig.class, "{'exportPath':'/own'}");
    var ids = List.of(
        admin.createLocalMcpServer("00", "1"),
        admin.createLocalMcpServer("01", "1", "told", TOOLS),
        admin.createLocalMcpServer("02", "1", "told", Map.of("command", "ls"), TOOLS),
        admin.createLocalMcpServer("03", local, TOOLS),
        admin.createRemoteMcpServer("04", "1", "told", "mcp-sse", remote, direct(7104), TOOLS),
        admin.createRemoteMcpServer("05", server("05", "1"), TOOLS, direct(7105)),
        admin.createMcpServer("06", server("06", "1"), TOOLS, direct(7106)),
        admin.createRemoteMcpServer("07", "1", "mcp-sse", remote, direct(7107)),
        admin.createRemoteMcpServer("08", "1", "told", "mcp-sse", remote, direct(7108)),
        admin.createRemoteMcpServer("09", server("09", "1"), direct(7109)));
    for (int i = 0; i < ids.size(); i++) {
      var shown = admin.getMcpServerDetail("0" + i, "1");
      same(ids.get(i), shown.getId());
      if (i >= 1 && i <= 6) {
        same("saw", shown.getToolSpec().getTools().get(0).getName());
      }
      if (i >= 4) {
        same(List.of(7100 + i), ports(shown));
      }
    }
    same(Map.of("command", "ls"), admin.getMcpServerDetail("02").getLocalServerConfig());
    same("/own", admin.getMcpServerDetail("07").getBackendEndpoints().get(0).getPath());
    same("00", first(admin.listMcpServer()).getName());
    same("03", first(admin.listMcpServer(2, 3)).getName());
    same("told", first(admin.searchMcpServer("0", 3, 4)).getDescription());
    serversElsewhere(admin);
    serversElsewhere(admin.mcp());
  }

  private static void serversElsewhere(McpMaintainerService kept) throws Exception {
    String id = kept.createMcpServer(OTHER, "far", server("far", "1"), null, direct(7110));
    refused(404, () -> client.getMcpServer("far"));
    same(true, kept.updateMcpServer(OTHER, "far", true, server("far", "2"), null, direct(7111)));
    same(true,
        kept.updateMcpServer(OTHER, "far", false, server("far", "1"), null, direct(7112), true));
    same(List.of(7112), ports(kept.getMcpServerDetail(OTHER, "far", "1")));
    same(List.of(7111), ports(kept.getMcpServerDetail(OTHER, null, id, null)));
    same(id, first(kept.searchMcpServer(OTHER, "a", 1, 9)).getId());
    same(id, first(kept.listMcpServer(OTHER, "far", 1, 9)).getId());
    same(true, kept.deleteMcpServer(OTHER, null, id, null));
    same(0, kept.listMcpServer(OTHER, "far", 1, 9).getTotalCount());
  }

  static void agents() throws Exception {
    same(true, admin.registerAgent(card("0a", "1"), SPACE));
    same(true, admin.registerAgent(card("0b", "1"), SPACE));
    same("0a", first(admin.listAgentCards()).getName());
    same("0b", first(admin.listAgentCards(2, 1)).getName());
    same("0b", first(admin.searchAgentCardsByName("0", 2, 1)).getName());
    agentsElsewhere(admin);
    agentsElsewhere(admin.a2a());
  }

  private static void agentsElsewhere(A2aMaintainerService kept) throws Exception {
    same(true, kept.registerAgent(card("far", "1"), OTHER, "SERVICE"));
    refused(404, () -> client.getAgentCard("far"));
    same("SERVICE", kept.getAgentCard("far", OTHER).getRegistrationType());
    same(true, kept.updateAgentCard(card("far", "2"), OTHER));
    same(true, kept.updateAgentCard(card("far", "3"), OTHER, false, "URL"));
    same("2", kept.getAgentCard("far", OTHER, "URL").getVersion());
    same("URL", kept.getAgentCard("far", OTHER, "", "3").getRegistrationType());
    same(true, kept.deleteAgent("far", OTHER, "1"));
    same(List.of("2", "3"),
        kept.listAllVersionOfAgent("far", OTHER).stream().map(each -> each.getVersion()).toList());
    same("far", first(kept.searchAgentCardsByName(OTHER, "a", 1, 9)).getName());
    same("far", first(kept.listAgentCards(OTHER, 1, 9)).getName());
    same(true, kept.deleteAgent("far", OTHER));
    same(0, kept.listAgentCards(OTHER, "far", 1, 9).getTotalCount());
  }

  static void prompts() throws Exception {
    var kept = admin.prompt();
    same(true, kept.publishPrompt(SPACE, "ask", "1.0.0", "Why?", "first", "near"));
    same(true, kept.publishPrompt(OTHER, "ask", "2.0.0", "How?", "first", "far", "a"));
    same(List.of("a"), kept.getPromptMeta(OTHER, "ask").getBizTags());
    same(true, kept.updatePromptMetadata(OTHER, "ask", "farther", "b,c"));
    same(List.of("b", "c"), kept.getPromptMeta(OTHER, "ask").getBizTags());
    same("2.0.0", first(kept.listPromptVersions(OTHER, "ask", 1, 9)).getVersion());
    same(true, kept.deletePrompt(OTHER, "ask"));
    refused(404, () -> kept.getPromptMeta(OTHER, "ask"));
    same("near", first(kept.listPrompts("as", 1, 9)).getDescription());
  }

  static void skills() throws Exception {
    var kept = admin.skill();
    String head = "---\nname: sum\n---\n";
    same("sum", kept.uploadSkillFromZip(OTHER, zipped(Map.of("SKILL.md", head))));
    same("sum", kept.uploadSkillFromZip(OTHER, zipped(Map.of("SKILL.md", head + "Add.")), true));
    same("0.0.2", kept.createDraft(OTHER, "sum", kept.submit(OTHER, "sum", null)));
    same(head + "Add.", kept.getSkillVersionDetail(OTHER, "sum", "0.0.2").getSkillMd());
    same(true, kept.deleteDraft(OTHER, "sum"));
    same("3.0.0", kept.createDraft(OTHER, "sum", null, "3.0.0", "{\"skillMd\":\"Count.\"}"));
    same("3.0.0", kept.getSkillMeta(OTHER, "sum").getEditingVersion());
    same(1, first(kept.listSkills(OTHER, "sum", "accurate", 1, 9)).getOnlineCnt());
    same(true, kept.deleteSkill(OTHER, "sum"));
    refused(404, () -> kept.getSkillMeta(OTHER, "sum"));
  }
}
