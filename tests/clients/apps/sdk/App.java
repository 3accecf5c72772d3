package sdk;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractFuzzyWatchEventWatcher;
import com.alibaba.nacos.api.config.listener.ConfigFuzzyWatchChangeEvent;
import com.alibaba.nacos.api.lock.LockService;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.FuzzyWatchChangeEvent;
import com.alibaba.nacos.client.lock.core.NLock;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import shared.Commands;

/** The locks and fuzzy watches of nacos-client. Each client is the user of that name. */
public final class App {
  private static final String GROUP = "DEFAULT_GROUP";

  private static final class Configs extends AbstractFuzzyWatchEventWatcher {
    @Override
    public void onEvent(ConfigFuzzyWatchChangeEvent event) {
      Commands.tell(event.getDataId(), event.getChangedType());
    }
  }

  private static final class Services
      extends com.alibaba.nacos.api.naming.listener.AbstractFuzzyWatchEventWatcher {
    @Override
    public void onEvent(FuzzyWatchChangeEvent event) {
      Commands.tell(event.getServiceName(), event.getChangeType());
    }
  }

  private final Map<String, LockService> locks = new HashMap<>();
  private final Configs configWatcher = new Configs();
  private final Services serviceWatcher = new Services();
  private ConfigService configs;
  private NamingService naming;

  public static void main(String[] args) throws Exception {
    App app = new App();
    Commands.serve((op, c) -> op.equals("start") ? app.start(args[0], c) : app.run(op, c));
  }

  private boolean start(String server, JsonNode c) throws Exception {
    Properties account = new Properties();
    account.put("serverAddr", server);
    account.put("username", c.get("client").asText());
    account.put("password", c.get("password").asText());
    locks.put(c.get("client").asText(), NacosFactory.createLockService(account));
    if (configs == null) {
      configs = NacosFactory.createConfigService(account);
      naming = NacosFactory.createNamingService(account);
    }
    return true;
  }

  private Object run(String op, JsonNode c) throws Exception {
    LockService service = locks.get(c.get("client").asText());
    String key = c.get("key").asText();
    NLock lock = new NLock(key, c.path("ttl").asLong(-1));
    return switch (op) {
      case "lock" -> service.lock(lock);
      case "unLock" -> service.unLock(lock);
      case "remoteTryLock" -> service.remoteTryLock(lock);
      case "remoteReleaseLock" -> service.remoteReleaseLock(lock);
      case "configs" -> configs.fuzzyWatchWithGroupKeys(key, GROUP, configWatcher).get();
      case "services" ->
          naming.fuzzyWatchWithServiceKeys(key, GROUP, serviceWatcher).get().getData();
      case "cancel" -> {
        configs.cancelFuzzyWatch(key, GROUP, configWatcher);
        naming.cancelFuzzyWatch(key, GROUP, serviceWatcher);
        yield true;
      }
      default -> throw new IllegalArgumentException(op);
    };
  }
}
