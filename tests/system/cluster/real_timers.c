// Preloaded before libfaketime, which shifts the absolute times of timerfd even for the monotonic
// clock. Asio arms a timer that is already due with such a time, so it would never fire, and nor
// would any later timer of that thread.
#define _GNU_SOURCE
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

int timerfd_settime(int timer, int flags, const struct itimerspec* setting,
                    struct itimerspec* previous) {
  return (int)syscall(SYS_timerfd_settime, timer, flags, setting, previous);
}
