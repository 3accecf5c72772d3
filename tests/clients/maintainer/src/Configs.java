package muster.maintainer;

import static muster.maintainer.Expect.*;
import static muster.maintainer.Site.*;

import com.alibaba.nacos.api.config.model.*;
import com.alibaba.nacos.common.utils.MD5Utils;
import java.util.List;

/** Configs, their history and their betas. */
final class Configs {
  static String md5(String content) {
    return MD5Utils.md5Hex(content, "UTF-8");
  }

  static void publishing() throws Exception {
    String text = "grüß=世界 & 100%+\n";
    yes(configs.publishConfig("a", text));
    yes(configs.publishConfig("a", "g", "2"));
    yes(configs.publishConfig("a", "g", "n", "3"));
    yes(configs.publishConfig("b", "g", "n", "4", "four"));
    yes(configs.publishConfig("c", "g", "n", "{}", "five", "json"));
    yes(configs.publishConfig("d", "g", "n", "k: 6", "shop", "nacos", "x,y", "six", "yaml"));
    has(configs.getConfig("a"), "content", text, "md5", md5(text), "type", "text",
        "namespaceId", PUBLIC, "groupName", GROUP);
    has(configs.getConfig("a", "g"), "content", "2");
    has(configs.getConfig("a", "g", "n"), "content", "3");
    var b = configs.getConfig("b", "g", "n");
    var c = configs.getConfig("c", "g", "n");
    has(b, "desc", "four");
    has(c, "desc", "five", "type", "json");
    yes(c.getCreateTime() > 0 && c.getModifyTime() >= c.getCreateTime());
    has(configs.getConfig("d", "g", "n"), "appName", "shop", "createUser", "nacos",
        "createIp", HOST, "configTags", "x,y");
    yes(configs.updateConfigMetadata("d", "g", "n", "seven", "z"));
    has(configs.getConfig("d", "g", "n"), "desc", "seven", "configTags", "z", "type", "yaml",
        "appName", "shop", "content", "k: 6");
    says(configs.updateLocalCacheFromStore(), "success");
    soon(() -> same(appConfigs.getConfig("a", GROUP, 10_000), text));

    yes(configs.deleteConfig("a"));
    refused(404, "not exist", () -> configs.getConfig("a"));
    yes(configs.deleteConfig("a", "g"));
    refused(404, "not exist", () -> configs.getConfig("a", "g"));
    yes(configs.deleteConfig("a", "g", "n"));
    lists(configs.getConfigListByNamespace("n"), "dataId", "b", "c", "d");
    yes(configs.deleteConfigs(List.of(b.getId(), c.getId())));
    lists(configs.getConfigListByNamespace("n"), "dataId", "d");
  }

  static void searching() throws Exception {
    String n = "searched";
    yes(configs.publishConfig("db-a", "one", n, "k: red", "shop", null, "x", null, "yaml"));
    yes(configs.publishConfig("db-b", "two", n, "k: blue", "bank", null, "x,y", null, "yaml"));
    yes(configs.publishConfig("web", "two", n, "k: red", "shop", null, "y", null, "text"));
    lists(configs.listConfigs(n), "dataId", "db-a", "db-b", "web");
    lists(configs.listConfigs("db", "", n), "dataId");
    lists(configs.listConfigs("", "two", n), "dataId", "db-b", "web");
    lists(configs.listConfigs("", "two", n, "yaml"), "dataId", "db-b");
    lists(configs.listConfigs("", "", n, null, "y", "shop"), "dataId", "web");
    var last = configs.listConfigs("", "", n, null, null, null, 2, 2);
    has(last, "totalCount", 3, "pageNumber", 2, "pagesAvailable", 2);
    lists(last, "namespaceId", n);

    same(configs.fillAllPattern("db"), "*db*");
    lists(configs.searchConfigs("b-", "", n), "dataId", "db-a", "db-b");
    lists(configs.searchConfigs("", "w", n, "text"), "dataId", "web");
    lists(configs.searchConfigs("", "", n, "red", "yaml"), "dataId", "db-a");
    lists(configs.searchConfigs("b", "", n, null, null, "x", "shop"), "dataId", "db-a");
    var second = configs.searchConfigs("", "", n, "red", null, null, null, 2, 1);
    has(second, "totalCount", 2, "pageNumber", 2);
    lists(second, "appName", "shop");
    lists(configs.searchConfigByDetails("db*", "", n, "blur", "*blue", null, null, null, 1, 9),
        "md5", md5("k: blue"));
  }

  static void history() throws Exception {
    for (String content : List.of("first", "second", "third")) {
      yes(configs.publishConfig("told", content));
    }
    var page = configs.listConfigHistory("told", GROUP, PUBLIC, 1, 2);
    has(page, "totalCount", 3, "pagesAvailable", 2);
    lists(page, "opType", "U", "U");
    lists(configs.listConfigHistory("told", GROUP, PUBLIC, 2, 2), "opType", "I");
    // The entry of a change has the content of before.
    has(configs.getConfigHistoryInfo("told", GROUP, PUBLIC, page.getPageItems().get(1).getId()),
        "content", "first", "srcIp", HOST, "publishType", "formal");
    long id = configs.getConfig("told").getId();
    has(configs.getPreviousConfigHistoryInfo("told", GROUP, PUBLIC, id), "content", "second");
  }

  static void cloning() throws Exception {
    yes(configs.createNamespace("copies", "Copies", "of configs"));
    yes(configs.publishConfig("source", GROUP, PUBLIC, "[1]", "a list", "json"));
    var item = new ConfigCloneInfo();
    item.setConfigId(configs.getConfig("source").getId());
    item.setTargetDataId("copy");
    var items = List.of(item);
    has(configs.cloneConfig("copies", items, "nacos", SameConfigPolicy.ABORT), "succCount", 1);
    yes(configs.publishConfig("source", "[2]"));
    has(configs.cloneConfig("copies", items, "nacos", SameConfigPolicy.ABORT),
        "succCount", 0, "failData/0/dataId", "copy");
    has(configs.cloneConfig("copies", items, null, SameConfigPolicy.SKIP), "skipCount", 1);
    has(configs.getConfig("copy", GROUP, "copies"), "content", "[1]", "type", "json",
        "desc", "a list");
    has(configs.cloneConfig("copies", items, null, SameConfigPolicy.OVERWRITE), "succCount", 1);
    has(configs.getConfig("copy", GROUP, "copies"), "content", "[2]");
  }

  static void betas() throws Exception {
    for (String n : List.of(PUBLIC, "n")) {
      yes(configs.publishConfig("tried", "g", n, "for all"));
      yes(configs.publishBetaConfig("tried", "g", n, "in " + n, null, null, null, null, null, HOST));
    }
    has(configs.queryBeta("tried", "g"), "content", "in public", "grayName", "beta");
    has(configs.getConfig("tried", "g"), "content", "for all");
    soon(() -> same(appConfigs.getConfig("tried", "g", 10_000), "in public"));
    yes(configs.stopBeta("tried", "g"));
    soon(() -> same(appConfigs.getConfig("tried", "g", 10_000), "for all"));
    says(configs.queryBeta("tried", "g", "n").getGrayRule(), HOST);
    yes(configs.stopBeta("tried", "g", "n"));
    refused(404, "not in beta", () -> configs.queryBeta("tried", "g", "n"));
  }
}
