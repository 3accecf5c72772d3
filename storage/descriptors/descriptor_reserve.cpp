#include "storage/descriptors/descriptor_reserve.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <cerrno>
#include <mutex>
#include <system_error>

namespace muster::storage {
namespace {

struct shared_limit {
  std::mutex mutex;
  std::size_t kept = 0;
  std::size_t users = 0;
};

shared_limit& the_limit() {
  static shared_limit limit;
  return limit;
}

/// Sets the soft limit to `count` below the hard limit. Returns 0 or errno.
int leave_out(std::size_t count) {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0)
    return errno;
  limit.rlim_cur = limit.rlim_max - std::min<rlim_t>(limit.rlim_max, count);
  return setrlimit(RLIMIT_NOFILE, &limit) == 0 ? 0 : errno;
}

} // namespace

result<void> descriptor_reserve::keep(std::size_t count) {
  auto& shared = the_limit();
  const std::lock_guard lock{shared.mutex};
  if (const int code = leave_out(count); code != 0)
    return fail(errc::internal, "cannot set the limit on open files: "
                                    + std::generic_category().message(code));
  shared.kept = count;
  return {};
}

descriptor_reserve::descriptor_reserve() {
  auto& shared = the_limit();
  const std::lock_guard lock{shared.mutex};
  // If this fails, the following open call reports the error.
  if (shared.users++ == 0 && shared.kept > 0)
    leave_out(0);
}

descriptor_reserve::~descriptor_reserve() {
  auto& shared = the_limit();
  const std::lock_guard lock{shared.mutex};
  if (--shared.users == 0 && shared.kept > 0)
    leave_out(shared.kept);
}

} // namespace muster::storage
