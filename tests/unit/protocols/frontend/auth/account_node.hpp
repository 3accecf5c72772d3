#pragma once

#include <atomic>
#include <chrono>
#include <exception>
#include <functional>
#include <future>
#include <utility>

#include <doctest/doctest.h>

#include <boost/asio/awaitable.hpp>

#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "protocols/base/async/io_pool.hpp"
#include "tests/harness/support/account_tables.hpp"
#include "tests/unit/protocols/frontend/http/fake_node.hpp"

/// Nodes for tests of who is who.
namespace muster::test {

class set_clock final : public muster::clock {
public:
  wall_time wall() const override {
    return wall_time{std::chrono::hours{1'000} + passed.load()};
  }
  steady_time steady() const override {
    return steady_time{std::chrono::hours{1} + passed.load()};
  }
  std::atomic<milliseconds> passed{milliseconds{0}};
};

class timed_node : public fake_node {
public:
  const muster::clock& time() const override { return now; }
  set_clock now;
};

/// Has accounts that can be changed as those of a real node can.
class account_node final : public timed_node {
public:
  account_node()
      : cache_actor_(system().spawn(&cache_actor_of, this)),
        pool_({.threads = 2}, system(), time()) {
    table_snapshot = [this] { return tables.table_snapshot(); };
    pool_.start();
  }
  account_node(const account_node&) = delete;
  ~account_node() override {
    pool_.stop();
    caf::anon_send_exit(cache_actor_, caf::exit_reason::user_shutdown);
  }
  api::account_cache_actor account_cache() const override {
    return cache_actor_;
  }

  /// Waits for what a coroutine gives on a thread with an actor bridge.
  template <class T>
  T wait_for(std::function<boost::asio::awaitable<T>()> what) {
    std::promise<T> out;
    pool_.spawn([&]() -> boost::asio::awaitable<void> {
      try {
        auto got = co_await what();
        out.set_value(std::move(got));
      } catch (...) {
        out.set_exception(std::current_exception());
      }
    });
    return out.get_future().get();
  }

  account_tables tables;
  std::atomic<int> changes{0}; ///< that were proposed

private:
  static api::account_cache_actor::behavior_type
  cache_actor_of(api::account_cache_actor::pointer, account_node* of) {
    return {[of](const api::change_accounts& c) {
      ++of->changes;
      return of->tables.change(*c.command);
    }};
  }

  api::account_cache_actor cache_actor_;
  common::io_pool pool_;
};

} // namespace muster::test
