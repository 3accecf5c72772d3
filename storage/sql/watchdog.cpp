#include "storage/sql/watchdog.hpp"

#include <condition_variable>
#include <mutex>

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

namespace muster::storage::sql {

watchdog::watchdog(int socket, const std::stop_token& stop) {
  // The library may close its own descriptor at any time.
  const int own = ::fcntl(socket, F_DUPFD_CLOEXEC, 0);
  if (own < 0)
    throw state_error{{errc::unavailable, "too many open files"}};
  thread_ = std::jthread([this, own, stop](const std::stop_token& end) {
    std::mutex mutex;
    std::condition_variable_any pause;
    std::unique_lock lock(mutex);
    while (!pause.wait_for(lock, end, stop_poll_interval,
                           [&end] { return end.stop_requested(); }))
      if (stop.stop_requested()
          || std::chrono::steady_clock::now() > deadline_.load())
        ::shutdown(own, SHUT_RDWR);
    ::close(own);
  });
}

} // namespace muster::storage::sql
