package apollo.client;

import com.ctrip.framework.apollo.Config;
import com.ctrip.framework.apollo.ConfigFile;
import com.ctrip.framework.apollo.ConfigService;
import com.ctrip.framework.apollo.core.enums.ConfigFileFormat;
import com.ctrip.framework.apollo.model.ConfigChangeEvent;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import shared.Commands;

/** apollo-client without a framework. */
public final class Plain {
  static Map<String, String> values(Config config) {
    Map<String, String> all = new LinkedHashMap<>();
    config.getPropertyNames().forEach(key -> all.put(key, config.getProperty(key, null)));
    return all;
  }

  static void tell(ConfigChangeEvent event) {
    for (String key : event.changedKeys()) {
      Commands.tell(event.getNamespace() + ":" + key,
          Objects.toString(event.getChange(key).getNewValue(), "<deleted>"));
    }
  }

  private static ConfigFile file(String name) {
    int dot = name.lastIndexOf('.');
    return ConfigService.getConfigFile(
        name.substring(0, dot), ConfigFileFormat.fromString(name.substring(dot + 1)));
  }

  public static void main(String[] args) throws Exception {
    Commands.serve((op, command) -> {
      String name = command.path("namespace").asText();
      return switch (op) {
        case "start" -> {
          command.get("namespaces").forEach(
              each -> ConfigService.getConfig(each.asText()).addChangeListener(Plain::tell));
          command.path("files").forEach(each -> file(each.asText()).addChangeListener(
              event -> Commands.tell(each.asText(), event.getNewValue())));
          yield true;
        }
        case "values" -> values(ConfigService.getConfig(name));
        case "source" -> ConfigService.getConfig(name).getSourceType();
        case "file" -> Objects.toString(file(name).getContent());
        default -> throw new IllegalArgumentException(op);
      };
    });
  }
}
