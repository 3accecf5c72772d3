#include "protocols/transport/net/unix_socket.hpp"

#include <cerrno>
#include <system_error>

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

namespace muster::net {

namespace {

int open_unix_stream() {
  return ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
}

/// Returns 0 if a connection succeeds, or else the error number.
int try_to_connect(const sockaddr_un& to) {
  const int client = open_unix_stream();
  if (client < 0)
    return errno;
  const int out =
      ::connect(client, reinterpret_cast<const sockaddr*>(&to), sizeof to) == 0
          ? 0
          : errno;
  ::close(client);
  return out;
}

/// Returns why the path cannot be used, or "" if it is free now.
std::string remove_stale_socket(const sockaddr_un& at) {
  struct stat file {};
  if (::lstat(at.sun_path, &file) != 0)
    return {};
  if (!S_ISSOCK(file.st_mode))
    return "the file exists and is not a socket; choose another path";
  const int failure = try_to_connect(at);
  if (failure == 0 || failure == EAGAIN)
    return "another process is listening on it; choose another path";
  if (failure != ECONNREFUSED)
    return std::generic_category().message(failure);
  return ::unlink(at.sun_path) == 0 ? std::string{}
                                    : std::generic_category().message(errno);
}

} // namespace

unix_socket::~unix_socket() {
  // Another process may have replaced the file.
  struct stat file {};
  if (!path_.empty() && ::lstat(path_.c_str(), &file) == 0
      && file.st_ino == inode_)
    ::unlink(path_.c_str());
  if (descriptor_ >= 0)
    ::close(descriptor_);
}

result<void> unix_socket::listen(const std::string& path, mode_t mode) {
  const auto cannot = [&path](const std::string& why) {
    return fail(errc::failed_precondition,
                "cannot listen on the Unix socket " + path + ": " + why);
  };
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path)
    return cannot("the path is too long");
  path.copy(address.sun_path, path.size());
  if (const auto why = remove_stale_socket(address); !why.empty())
    return cannot(why);
  descriptor_ = open_unix_stream();
  struct stat file {};
  if (descriptor_ < 0
      || ::bind(descriptor_, reinterpret_cast<const sockaddr*>(&address),
                sizeof address)
             != 0
      || ::lstat(path.c_str(), &file) != 0)
    return cannot(std::generic_category().message(errno));
  path_ = path;
  inode_ = file.st_ino;
  // Nobody can connect before listen(), so the initial mode does not matter.
  if (::chmod(path.c_str(), mode) != 0 || ::listen(descriptor_, SOMAXCONN) != 0)
    return cannot(std::generic_category().message(errno));
  return {};
}

} // namespace muster::net
