package muster.latest;

import com.alibaba.nacos.api.lock.model.LockInstance;
import com.alibaba.nacos.client.lock.NacosLockService;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;

/** Contends for locks through several nodes. Arguments: user, password and each node's address. */
public final class Locks {
  public static void main(String[] arguments) {
    try {
      List<NacosLockService> clients = new ArrayList<>();
      for (int i = 2; i < arguments.length; i++) {
        Properties properties = new Properties();
        properties.put("username", arguments[0]);
        properties.put("password", arguments[1]);
        properties.put("serverAddr", arguments[i]);
        clients.add(new NacosLockService(properties));
      }
      reenter(clients.get(0), clients.get(1));
      contend(clients);
      shutDown(clients.get(0), clients.get(1));
    } catch (Throwable failure) {
      failure.printStackTrace();
      System.exit(1);
    }
    System.exit(0);
  }

  private static void reenter(NacosLockService first, NacosLockService second) throws Exception {
    Lock own = first.getReentrantLock("report");
    Lock other = second.getReentrantLock("report");
    check(own.tryLock() && own.tryLock(), "the owner acquires twice");
    own.unlock();
    check(!other.tryLock(200, TimeUnit.MILLISECONDS), "one hold remains");
    own.unlock();
    check(other.tryLock(), "the lock is free");
    other.unlock();
  }

  /** After a lost notification, tryLock would sleep for all its time and return false. */
  private static void contend(List<NacosLockService> clients) throws Exception {
    AtomicInteger holders = new AtomicInteger();
    List<Callable<Void>> workers = new ArrayList<>();
    for (int i = 0; i < 2 * clients.size(); i++) {
      NacosLockService client = clients.get(i / 2);
      Lock lock = client.getNonReentrantLock("counter");
      Lock inner = client.getReentrantLock("inner");
      workers.add(() -> {
        for (int round = 0; round < 10; round++) {
          check(lock.tryLock(120, TimeUnit.SECONDS), "a waiter is notified");
          check(holders.incrementAndGet() == 1, "there is one holder");
          inner.lock();
          inner.unlock();
          holders.decrementAndGet();
          lock.unlock();
        }
        return null;
      });
    }
    for (var result : Executors.newCachedThreadPool().invokeAll(workers)) {
      result.get();
    }
  }

  private static void shutDown(NacosLockService first, NacosLockService second) throws Exception {
    LockInstance lock = new LockInstance("leader", 1_800_000L, "REENTRANT");
    check(first.lock(lock) && first.renew(lock), "a lock with its own TTL is renewed");
    first.shutdown();
    check(second.getReentrantLock("leader").tryLock(120, TimeUnit.SECONDS), "a shutdown releases");
  }

  private static void check(boolean holds, String expectation) {
    if (!holds) {
      throw new AssertionError("expected that " + expectation);
    }
  }
}
