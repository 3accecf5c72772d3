package muster.maintainer;

import static muster.maintainer.Expect.*;
import static muster.maintainer.Site.*;

import com.alibaba.nacos.maintainer.client.NacosMaintainerFactory;
import com.alibaba.nacos.maintainer.client.naming.NamingMaintainerFactory;
import java.util.List;
import java.util.stream.Stream;

/** Main HOST:PORT[,...] [ADMINISTRATOR PASSWORD READER PASSWORD], with nodes that are empty. */
public final class Main {
  private static boolean hasFailed;

  public static void main(String[] arguments) throws Exception {
    var words = List.of(arguments);
    boolean hasAccounts = words.size() > 1;
    open(List.of(words.get(0).split(",")), hasAccounts ? words.subList(1, 3) : List.of());
    play("state", Core::state);
    play("namespaces", Core::namespaces);
    play("plug-ins", Core::plugins);
    play("log levels", Core::logLevels);
    play("publishing", Configs::publishing);
    play("searching", Configs::searching);
    play("history", Configs::history);
    play("cloning", Configs::cloning);
    play("listeners", Watchers::listeners);
    play("betas", Configs::betas);
    play("subscribers", Watchers::subscribers);
    play("clients", Watchers::clients);
    play("services", Services::definitions);
    play("catalog", Services::catalog);
    play("instances by address", Instances::byAddress);
    play("instances as objects", Instances::asObjects);
    play("metadata", Instances::metadata);
    play("health", Instances::health);
    play("misread answers", Services::misreadAnswers);
    play("connections", Core::connections);
    play("members", Core::members);
    if (hasAccounts) {
      play("rights", () -> rights(words.subList(3, 5)));
    }
    play("all " + offered.size() + " methods", Main::noneIsLeftOut);
    System.exit(hasFailed ? 1 : 0);
  }

  private static void play(String name, Step step) {
    try {
      step.run();
      System.out.println("  ok: " + name);
    } catch (Exception | AssertionError problem) {
      hasFailed = true;
      var places = Stream.of(problem.getStackTrace())
          .filter(frame -> frame.getClassName().startsWith("muster."))
          .map(frame -> frame.getFileName() + ":" + frame.getLineNumber()).toList();
      System.out.println("FAIL: " + name + ": " + problem + " " + places);
    }
  }

  /** `user` may read all of the public namespace. */
  private static void rights(List<String> user) throws Exception {
    yes(configs.publishConfig("guarded", "shown"));
    yes(configs.publishConfig("guarded", GROUP, "private", "hidden"));
    ok(naming.createService("guarded"));
    long id = configs.getConfig("guarded").getId();
    var reader = NacosMaintainerFactory.createConfigMaintainerService(at(lastNode(), user));
    var finder = NamingMaintainerFactory.createNamingMaintainerService(at(lastNode(), user));
    var nobody = NacosMaintainerFactory.createConfigMaintainerService(lastNode());
    for (Step step : List.<Step>of(
        () -> nobody.getConfig("guarded"),
        () -> reader.getConfig("guarded", GROUP, "private"),
        () -> reader.listConfigHistory("guarded", GROUP, "private", 1, 10),
        () -> reader.publishConfig("guarded", "changed"),
        () -> reader.deleteConfigs(List.of(id)),
        () -> reader.createNamespace("mine", "of a reader"),
        () -> reader.getCurrentClients(),
        () -> finder.removeService("guarded"),
        () -> finder.registerInstance("guarded", HOST, port))) {
      refused(403, "", step);
    }
    has(reader.getConfig("guarded"), "content", "shown");
    lists(reader.searchConfigs("guard", "", PUBLIC), "id", id);
    has(finder.getServiceDetail("guarded"), "serviceName", "guarded");
  }

  private static void noneIsLeftOut() throws Exception {
    configs.shutdown();
    naming.shutdown();
    same(offered.stream().filter(method -> !called.contains(method))
        .map(method -> method.getName() + "/" + method.getParameterCount()).sorted().toList(),
        List.of());
  }
}
