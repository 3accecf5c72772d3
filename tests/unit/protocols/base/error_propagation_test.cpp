#include <memory>
#include <utility>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <doctest/doctest.h>

#include "actors/core/base/result.hpp"

namespace muster::test {
namespace {

namespace asio = boost::asio;

/// Fails at one call. Its values cannot be copied, and count their lifetimes.
struct failing_steps {
  using value = std::unique_ptr<std::shared_ptr<int>>;

  int failing_call = 0;
  std::shared_ptr<int> calls = std::make_shared<int>(0);

  result<value> next() const {
    if (++*calls == failing_call)
      return fail(errc::aborted, "this message is too long to be inline");
    return std::make_unique<std::shared_ptr<int>>(calls);
  }

  asio::awaitable<result<value>> next_async() const {
    const auto executor = co_await asio::this_coro::executor;
    co_await asio::post(executor, asio::use_awaitable);
    co_return next();
  }
};

result<int> run_function(const failing_steps& steps) {
  MUSTER_TRY(steps.next());
  const auto second = steps.next();
  MUSTER_TRY(second);
  return ***second;
}

asio::awaitable<result<int>> run_steps(const failing_steps& steps) {
  MUSTER_CO_TRY(co_await steps.next_async());
  const auto second = co_await steps.next_async();
  MUSTER_CO_TRY(second);
  const int calls = ***second;
  co_return calls;
}

result<int> run_coroutine(const failing_steps& steps) {
  asio::io_context loop;
  result<int> outcome = 0;
  asio::co_spawn(loop, run_steps(steps),
                 [&](const std::exception_ptr&, result<int> returned) {
                   outcome = std::move(returned);
                 });
  loop.run();
  return outcome;
}

TEST_CASE("the TRY macros return the first error and destroy each value once") {
  for (const auto run : {run_function, run_coroutine}) {
    CHECK(run(failing_steps{}).value_or(0) == 2);
    for (const int failing_call : {1, 2}) {
      const failing_steps steps{failing_call};
      const auto outcome = run(steps);
      REQUIRE_FALSE(outcome);
      CHECK(outcome.error().code == errc::aborted);
      CHECK(outcome.error().message == "this message is too long to be inline");
      CHECK(*steps.calls == failing_call);
      CHECK(steps.calls.use_count() == 1);
    }
  }
}

} // namespace
} // namespace muster::test
