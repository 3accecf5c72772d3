// Preloaded before libfaketime, so that timers and waits behave as after a real change of the time
// of day.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

// libfaketime shifts the absolute times of timerfd even for the monotonic clock. Asio arms a timer
// that is already due with such a time, so it would never fire, and nor would any later timer of
// that thread.
int timerfd_settime(int timer, int flags, const struct itimerspec* setting,
                    struct itimerspec* previous) {
  return (int)syscall(SYS_timerfd_settime, timer, flags, setting, previous);
}

// libfaketime turns the deadline into a duration. The kernel does not, so it prolongs the wait when
// the clock is set back. A deadline on the monotonic clock is always before the time of day.
int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex,
                           const struct timespec* deadline) {
  int (*wait)(pthread_cond_t*, pthread_mutex_t*, const struct timespec*) =
      dlsym(RTLD_NEXT, "pthread_cond_timedwait");
  for (;;) {
    const int outcome = wait(condition, mutex, deadline);
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (outcome != ETIMEDOUT || now.tv_sec >= deadline->tv_sec)
      return outcome;
  }
}
