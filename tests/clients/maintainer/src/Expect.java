package muster.maintainer;

import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.model.Page;
import com.alibaba.nacos.common.utils.JacksonUtils;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** What results are held against. Members of objects are named by paths such as `a/0/b`. */
final class Expect {
  interface Step {
    void run() throws Exception;
  }

  static void same(Object got, Object wanted) {
    if (!Objects.equals(got, wanted)) {
      throw new AssertionError(got + " instead of " + wanted);
    }
  }

  static void yes(boolean got) {
    same(got, true);
  }

  static void ok(String got) {
    same(got, "ok");
  }

  static void says(String text, String part) {
    if (text == null || !text.contains(part)) {
      throw new AssertionError("no '" + part + "' in " + text);
    }
  }

  /** Paths and their values, in turn. */
  static void has(Object got, Object... wanted) {
    JsonNode tree = JacksonUtils.transferToJsonNode(got);
    for (int i = 0; i < wanted.length; i += 2) {
      if (!tree.at("/" + wanted[i]).asText().equals(wanted[i + 1].toString())) {
        throw new AssertionError(wanted[i] + " is not " + wanted[i + 1] + " in " + tree);
      }
    }
  }

  /** A list, a map or a page has just these, in any order. */
  static void lists(Object got, String path, Object... wanted) {
    var values = new ArrayList<String>();
    JacksonUtils.transferToJsonNode(got instanceof Page<?> page ? page.getPageItems() : got)
        .forEach(item -> values.add(item.at("/" + path).asText()));
    values.sort(null);
    same(values, List.of(wanted).stream().map(Object::toString).sorted().toList());
  }

  static void refused(int status, String cause, Step step) throws Exception {
    try {
      step.run();
    } catch (NacosException refusal) {
      says(refusal.getErrMsg(), cause);
      same(refusal.getErrCode(), status);
      return;
    }
    throw new AssertionError("is not refused");
  }

  /** For what an SDK does in the background, and what another node has to learn. */
  static void soon(Step step) throws Exception {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (true) {
      try {
        step.run();
        return;
      } catch (AssertionError | NacosException notYet) {
        if (System.nanoTime() > end) {
          throw notYet;
        }
        Thread.sleep(50);
      }
    }
  }
}
