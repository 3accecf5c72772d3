package muster.ai;

import static muster.ai.Main.*;

import com.alibaba.nacos.api.ai.listener.AbstractNacosAgentSpecListener;
import com.alibaba.nacos.api.ai.listener.NacosAgentSpecEvent;
import com.alibaba.nacos.api.ai.model.agentspecs.AgentSpec;
import java.util.*;
import java.util.concurrent.LinkedBlockingQueue;

/** Agent specs, and the reviews that they do not get. */
final class Specs {
  private static String manifest(String name) {
    return "{\"description\":\"cooks\",\"worker\":{\"suggested_name\":\"" + name + "\"}}";
  }

  private static byte[] archive(String name, String soul) throws Exception {
    return zipped(Map.of("manifest.json", manifest(name), "config/SOUL.md", soul,
        "skills/fry/manifest.json", "inner", "Dockerfile", "FROM scratch"));
  }

  private static Map<String, String> files(AgentSpec spec) {
    var out = new HashMap<>(Map.of("", spec.getContent()));
    spec.getResource().forEach((id, resource) -> out.put(id, resource.getContent()));
    return out;
  }

  static void uploads() throws Exception {
    var kept = admin.agentSpec();
    String name = "sous__chef"; // which the SDK encodes
    same(name, kept.uploadAgentSpecFromZip(archive(name, "rash")));
    refused(409, () -> kept.uploadAgentSpecFromZip(SPACE, archive(name, "calm")));
    same(name, kept.uploadAgentSpecFromZip(SPACE, archive(name, "calm"), true));
    var sent = Map.of("", manifest(name), "config_SOUL__md", "calm",
        "skills/fry/manifest__json", "inner", "dockerfile_Dockerfile", "FROM scratch");
    same(sent, files(kept.getAgentSpecDetail(name)));
    same(null, client.loadAgentSpec(name));
    same("0.0.1", kept.submit(SPACE, name, null));
    same(sent, files(client.loadAgentSpec(name)));
    same("0.0.2", kept.createDraft(SPACE, name, null));
    same(sent, files(kept.getAgentSpecVersionDetail(name, "0.0.2")));
    same(true, kept.deleteDraft(SPACE, name));
    refused(404, () -> kept.getAgentSpecVersionDetail(name, "0.0.2"));
    same(true, kept.updateBizTags(SPACE, name, "[\"food\"]"));
    same("[\"food\"]", kept.getAgentSpecDetail(SPACE, name).getBizTags());
    same("cooks", kept.listAgentSpecs("chef", 1, 9).getPageItems().get(0).getDescription());
    same(0, kept.listAgentSpecs(SPACE, "chef", "accurate", 1, 9).getTotalCount());
    same(true, kept.updateScope(SPACE, name, "PRIVATE"));
    same("PRIVATE",
        kept.listAgentSpecAdminItems(SPACE, name, "blur", 1, 9).getPageItems().get(0).getScope());
    same(null, client.loadAgentSpec(name));
    var reviews = admin.pipeline().listPipelines("AGENTSPEC", name, SPACE, "0.0.1", 1, 9);
    same("0 []", reviews.get("totalCount") + " " + reviews.get("pageItems"));
    refused(404, () -> admin.pipeline().getPipeline("7"));
    same(true, kept.deleteAgentSpec(name));
    refused(404, () -> kept.getAgentSpecDetail(name));
  }

  static void subscriptions() throws Exception {
    var kept = admin.agentSpec();
    same("cook", kept.uploadAgentSpecFromZip(SPACE, archive("cook", "calm")));
    String first = kept.submit(SPACE, "cook", null);
    var events = new LinkedBlockingQueue<Object>();
    var listener = new AbstractNacosAgentSpecListener() {
      @Override
      public void onEvent(NacosAgentSpecEvent event) {
        events.add(event.getAgentSpec() == null ? "gone" : files(event.getAgentSpec()));
      }
    };
    same("cooks", client.subscribeAgentSpec("cook", listener).getDescription());
    String second = kept.createDraft(SPACE, "cook", first);
    same(true, kept.updateDraft(SPACE, "{\"name\":\"cook\",\"content\":\"{}\"}", null));
    same(second, kept.submit(SPACE, "cook", second));
    hear(events, Map.of("", "{}"));
    same(true, kept.publish(SPACE, "cook", first, true));
    hear(events, files(kept.getAgentSpecVersionDetail(SPACE, "cook", first)));
    same(true, kept.updateLabels(SPACE, "cook", "{\"next\":\"" + second + "\"}"));
    same(Map.of("latest", first, "next", second),
        kept.getAgentSpecAdminDetail(SPACE, "cook").getLabels());
    same(true, kept.changeOnlineStatus(SPACE, "cook", "agentspec", first, false));
    hear(events, "gone");
    same(true, kept.changeOnlineStatus(SPACE, "cook", null, first, false));
    same(true, kept.changeOnlineStatus(SPACE, "cook", "agentspec", null, true));
    hear(events, Map.of("", "{}"));
    same(true, kept.deleteAgentSpec(SPACE, "cook"));
    hear(events, "gone");
    client.unsubscribeAgentSpec("cook", listener);
  }
}
