#include "actors/node/security/password_reset.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <string_view>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include "actors/core/model/accounts/tables.hpp"

namespace muster {

namespace {

constexpr const char* reset_file_name = "PASSWORD-RESET";
constexpr std::string_view reset_succeeded = "ok\n";
constexpr std::size_t reset_bytes_max = 8'192;
constexpr std::chrono::seconds reset_pickup_timeout{20};
constexpr std::chrono::seconds reset_response_timeout{60};
constexpr int reset_poll_interval_ms = 1'000;

class locked_file {
public:
  locked_file(const std::filesystem::path& path, int flags)
      : fd_(::open(path.c_str(), flags | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK,
                   S_IRUSR | S_IWUSR)) {}
  locked_file(const locked_file&) = delete;
  locked_file& operator=(const locked_file&) = delete;
  ~locked_file() {
    if (fd_ >= 0)
      ::close(fd_);
  }

  bool is_open() const { return fd_ >= 0; }
  bool try_lock() const { return ::flock(fd_, LOCK_EX | LOCK_NB) == 0; }
  bool clear() const { return ::ftruncate(fd_, 0) == 0; }

  /// Whether this is a regular file of this user that has not been unlinked.
  bool is_pending() const {
    struct stat found {};
    return ::fstat(fd_, &found) == 0 && S_ISREG(found.st_mode)
           && found.st_uid == ::geteuid() && found.st_nlink == 1;
  }

  std::string read_from(std::size_t offset) const {
    std::string out(reset_bytes_max, '\0');
    const auto size =
        ::pread(fd_, out.data(), out.size(), static_cast<off_t>(offset));
    out.resize(size > 0 ? static_cast<std::size_t>(size) : 0);
    return out;
  }

  bool append(std::string_view text) const {
    return std::cmp_equal(::write(fd_, text.data(), text.size()), text.size());
  }

private:
  int fd_;
};

/// Waits for a write to a file, or for the poll interval. Without inotify, only
/// the interval applies.
class write_watch {
public:
  explicit write_watch(const std::filesystem::path& path)
      : fd_(::inotify_init1(IN_CLOEXEC)) {
    ::inotify_add_watch(fd_, path.c_str(), IN_MODIFY);
  }
  write_watch(const write_watch&) = delete;
  write_watch& operator=(const write_watch&) = delete;
  ~write_watch() {
    if (fd_ >= 0)
      ::close(fd_);
  }

  bool wait() const {
    pollfd watched{.fd = fd_, .events = POLLIN, .revents = 0};
    std::array<char, sizeof(inotify_event)> event{};
    return ::poll(&watched, 1, reset_poll_interval_ms) > 0
           && ::read(fd_, event.data(), event.size()) > 0;
  }

private:
  int fd_;
};

/// The node holds this lock for as long as it runs.
bool is_node_running(const std::filesystem::path& directory) {
  const locked_file lock(directory / "LOCK", O_RDONLY);
  return lock.is_open() && !lock.try_lock();
}

result<void> await_reset_response(const locked_file& file,
                                  const std::filesystem::path& path,
                                  std::size_t request_bytes) {
  const write_watch response_watch(path);
  const auto began = std::chrono::steady_clock::now();
  while (true) {
    auto response = file.read_from(request_bytes);
    if (response == reset_succeeded)
      return {};
    if (response.ends_with('\n')) {
      response.pop_back();
      return fail(errc::failed_precondition, std::move(response));
    }
    const auto waited = std::chrono::steady_clock::now() - began;
    // Only one side succeeds in unlinking, so the node has not taken it.
    if (waited > reset_pickup_timeout && file.is_pending()
        && ::unlink(path.c_str()) == 0)
      return fail(errc::unavailable,
                  "the node did not take the request, and nothing was changed. "
                  "If it runs without authentication, use `musterctl user "
                  "password NAME` instead");
    if (waited > reset_response_timeout)
      return fail(errc::unknown,
                  "the node did not respond, and the password may or may not "
                  "have changed. Run the command again");
    response_watch.wait();
  }
}

} // namespace

result<void> request_password_reset(const std::filesystem::path& directory,
                                    const password_reset& request) {
  if (request.user.empty() || request.user.size() > model::user_bytes_max
      || request.user.contains('\n'))
    return fail(errc::invalid_argument,
                "the user name must be one line of 1 to "
                    + std::to_string(model::user_bytes_max) + " bytes");
  if (!is_node_running(directory))
    return fail(errc::unavailable, "no node is running on " + directory.string()
                                       + ". Start the node first");
  const auto path = directory / reset_file_name;
  const locked_file file(path, O_RDWR | O_CREAT | O_APPEND);
  if (file.is_open() && !file.try_lock())
    return fail(errc::unavailable,
                "another password reset is in progress. Try again");
  const auto text = request.password_hash + "\n" + request.user + "\n";
  if (!file.is_open() || !file.clear() || !file.append(text))
    return fail(errc::internal, "cannot write " + path.string() + ": "
                                    + std::generic_category().message(errno));
  return await_reset_response(file, path, text.size());
}

void serve_password_reset(
    const std::filesystem::path& directory,
    const std::function<result<void>(const password_reset&)>& change) {
  const auto path = directory / reset_file_name;
  const locked_file file(path, O_RDWR | O_APPEND);
  if (!file.is_open() || !file.is_pending())
    return;
  const auto text = file.read_from(0);
  if (std::ranges::count(text, '\n') != 2 || !text.ends_with('\n'))
    return;
  const bool is_abandoned = file.try_lock();
  if (::unlink(path.c_str()) != 0 || is_abandoned)
    return;
  const auto hash_end = text.find('\n');
  const auto done =
      change({.user = text.substr(hash_end + 1, text.size() - hash_end - 2),
              .password_hash = text.substr(0, hash_end)});
  file.append(done ? std::string(reset_succeeded)
                   : done.error().message + "\n");
}

} // namespace muster
