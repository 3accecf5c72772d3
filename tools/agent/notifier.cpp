#include "tools/agent/notifier.hpp"

#include <cstdlib>
#include <exception>

#include <boost/asio/co_spawn.hpp>
#include <spdlog/spdlog.h>

namespace muster::agent {

namespace {

bool log_exception(const std::exception_ptr& thrown) {
  try {
    if (thrown)
      std::rethrow_exception(thrown);
    return false;
  } catch (const std::exception& problem) {
    spdlog::error("internal error: {}", problem.what());
  } catch (...) {
    spdlog::error("internal error: unknown exception");
  }
  return true;
}

} // namespace

void spawn(const asio::any_io_executor& executor, awaitable<void> work) {
  asio::co_spawn(executor, std::move(work), &log_exception);
}

void spawn_vital(const asio::any_io_executor& executor, awaitable<void> work) {
  asio::co_spawn(executor, std::move(work),
                 [](const std::exception_ptr& thrown) {
                   if (log_exception(thrown))
                     std::_Exit(EXIT_FAILURE);
                 });
}

} // namespace muster::agent
