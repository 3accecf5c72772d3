package shared;

import java.time.LocalTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Calls each service ten times a second, and reports every failure. It never repeats a call. */
public final class Traffic {
  public interface Caller {
    /** Takes the providers in turn, and returns the name of the one that has responded. */
    String call(String service) throws Exception;
  }

  /** More than a list has entries, so that each listed provider is among the recent ones. */
  private static final int RECENT_CALLS = 8;

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Map<String, Deque<String>> recent = new HashMap<>();
  private int calls;

  Traffic(List<String> services, Caller caller) {
    services.forEach(service -> recent.put(service, new ArrayDeque<>()));
    timer.scheduleWithFixedDelay(() -> services.forEach(service -> call(service, caller)),
        0, 100, TimeUnit.MILLISECONDS);
  }

  public static void fail(String service, String problem) {
    System.err.println(LocalTime.now() + " failure of " + service + ": " + problem);
    Commands.tell("failure", service + ": " + problem);
  }

  private void call(String service, Caller caller) {
    try {
      note(service, caller.call(service));
    } catch (Throwable problem) { // the timer would stop silently after an Error
      fail(service, problem.toString());
      note(service, "nobody");
    }
  }

  private synchronized void note(String service, String provider) {
    calls++;
    Deque<String> providers = recent.get(service);
    providers.addLast(provider);
    if (providers.size() > RECENT_CALLS) {
      providers.removeFirst();
    }
  }

  synchronized Map<String, Object> report() {
    Map<String, List<String>> reached = new HashMap<>();
    recent.forEach((service, providers) -> reached.put(service, List.copyOf(providers)));
    return Map.of("calls", calls, "rounds", calls / recent.size(), "reached", reached);
  }

  void stop() throws InterruptedException {
    timer.shutdown();
    if (!timer.awaitTermination(1, TimeUnit.MINUTES)) {
      throw new IllegalStateException("a call hangs");
    }
  }
}
