// Preloaded into any musterd, also a released one, to degrade its disk while it runs. The file that
// SYNC_FAULT_FILE names holds the milliseconds that a sync takes, or -1 if it fails. A sync that is
// waiting reads the file again and again, so a hung disk can recover. With `frozen_ms`, writes to
// all regular files wait too, as they do once the kernel has no room for more dirty pages.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { poll_ms = 25, frozen_ms = 2000000000 };

static long ordered_ms(void) {
  const char* path = getenv("SYNC_FAULT_FILE");
  const int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
  if (file < 0)
    return 0;
  char text[32] = {0};
  const ssize_t size = read(file, text, sizeof text - 1);
  close(file);
  return size > 0 ? strtol(text, NULL, 10) : 0;
}

static int degraded_sync(long call, int file) {
  long duration_ms = 0;
  for (long waited_ms = 0; waited_ms < (duration_ms = ordered_ms());
       waited_ms += poll_ms)
    poll(NULL, 0, poll_ms);
  if (duration_ms >= 0)
    return (int)syscall(call, file);
  errno = EIO;
  return -1;
}

ssize_t write(int file, const void* bytes, size_t size) {
  struct stat status;
  if (fstat(file, &status) == 0 && S_ISREG(status.st_mode))
    while (ordered_ms() == frozen_ms)
      poll(NULL, 0, poll_ms);
  return syscall(SYS_write, file, bytes, size);
}

int fsync(int file) {
  return degraded_sync(SYS_fsync, file);
}

int fdatasync(int file) {
  return degraded_sync(SYS_fdatasync, file);
}
