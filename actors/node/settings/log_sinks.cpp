#include "actors/node/settings/log_sinks.hpp"

#include <cerrno>
#include <filesystem>
#include <memory>
#include <mutex>
#include <string_view>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <syslog.h>
#include <unistd.h>

#include <spdlog/sinks/base_sink.h>

namespace muster::logging {

namespace {

namespace fs = std::filesystem;
using spdlog::details::log_msg;

constexpr std::string_view journal_path = "/run/systemd/journal/socket";

std::unexpected<error> cannot_open(std::string_view path) {
  const auto why = std::generic_category().message(errno);
  return fail(errc::failed_precondition,
              "cannot open " + std::string(path) + ": " + why);
}

/// An unbuffered sink that owns a descriptor.
class descriptor_sink : public spdlog::sinks::base_sink<std::mutex> {
public:
  ~descriptor_sink() override { replace(-1); }

protected:
  void flush_() override {}
  void replace(int fresh) noexcept {
    if (const int old = std::exchange(descriptor_, fresh); old >= 0)
      ::close(old);
  }
  int descriptor() const noexcept { return descriptor_; }
  std::string text_of(const log_msg& line) {
    spdlog::memory_buf_t text;
    formatter_->format(line, text);
    return {text.data(), text.size()};
  }

private:
  int descriptor_ = -1;
};

/// Unlike spdlog's sink, this keeps the old file open until it has a new one,
/// because the log matters most when disk space or descriptors run out.
class file_sink final : public descriptor_sink {
public:
  file_sink(std::string path, std::uint64_t bytes_max, std::uint32_t files_max)
      : path_(std::move(path)), bytes_max_(bytes_max), files_max_(files_max) {}

  bool open() {
    constexpr int as_umask_says = 0666;
    const int fresh =
        ::open(path_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC,
               as_umask_says);
    if (fresh >= 0)
      replace(fresh);
    return fresh >= 0;
  }

private:
  void sink_it_(const log_msg& line) override {
    const auto text = text_of(line);
    if (is_too_full_for(text.size()))
      rotate();
    if (::write(descriptor(), text.data(), text.size()) < 0)
      spdlog::throw_spdlog_ex("cannot write " + path_, errno);
  }

  bool is_too_full_for(std::size_t bytes) const {
    struct stat now {};
    return bytes_max_ != 0 && ::fstat(descriptor(), &now) == 0
           && now.st_size > 0
           && static_cast<std::uint64_t>(now.st_size) + bytes > bytes_max_;
  }

  std::string numbered(std::uint32_t number) const {
    return number == 0 ? path_ : path_ + '.' + std::to_string(number);
  }

  void rotate() {
    std::error_code ec;
    // The file is already gone if the last rotation failed only to reopen it. A
    // link, such as /dev/stdout, must not be moved.
    if (fs::is_regular_file(fs::symlink_status(path_, ec))) {
      fs::remove(numbered(files_max_ - 1), ec);
      for (auto older = files_max_ - 1; older > 0; --older)
        fs::rename(numbered(older - 1), numbered(older), ec);
    }
    open();
  }

  const std::string path_;
  const std::uint64_t bytes_max_;
  const std::uint32_t files_max_;
};

class standard_error_sink final : public descriptor_sink {
  void sink_it_(const log_msg& line) override {
    const auto text = text_of(line);
    for (std::string_view rest = text; !rest.empty();) {
      const auto written = ::write(STDERR_FILENO, rest.data(), rest.size());
      if (written >= 0)
        rest.remove_prefix(static_cast<std::size_t>(written));
      else if (errno != EINTR)
        spdlog::throw_spdlog_ex("cannot write to standard error", errno);
    }
  }
};

int priority_of(spdlog::level::level_enum level) {
  switch (level) {
  case spdlog::level::critical:
    return LOG_CRIT;
  case spdlog::level::err:
    return LOG_ERR;
  case spdlog::level::warn:
    return LOG_WARNING;
  case spdlog::level::info:
    return LOG_INFO;
  default:
    return LOG_DEBUG;
  }
}

class journal_sink final : public descriptor_sink {
public:
  bool open() {
    address_.sun_family = AF_UNIX;
    journal_path.copy(address_.sun_path, journal_path.size());
    replace(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    return descriptor() >= 0 && ::access(address_.sun_path, W_OK) == 0;
  }

private:
  void sink_it_(const log_msg& line) override {
    if (lost_ != 0) {
      const auto note =
          std::to_string(lost_) + " log lines could not be sent to the journal";
      if (send({"", spdlog::level::warn, note}))
        lost_ = 0;
    }
    if (!send(line))
      ++lost_;
  }

  /// Sends to the address each time, because the journal may have restarted.
  bool send(const log_msg& line) {
    const auto fields = "SYSLOG_IDENTIFIER=musterd\nPRIORITY="
                        + std::to_string(priority_of(line.level))
                        + "\nTID=" + std::to_string(line.thread_id)
                        + "\nMESSAGE=" + text_of(line);
    return ::sendto(descriptor(), fields.data(), fields.size(), MSG_NOSIGNAL,
                    reinterpret_cast<const sockaddr*>(&address_),
                    sizeof address_)
           >= 0;
  }

  sockaddr_un address_{};
  std::uint64_t lost_ = 0;
};

} // namespace

spdlog::sink_ptr open_standard_error() {
  return std::make_shared<standard_error_sink>();
}

result<spdlog::sink_ptr> open_file(const std::string& path,
                                   std::uint64_t bytes_max,
                                   std::uint32_t files_max) {
  std::error_code ec;
  fs::create_directories(fs::path(path).parent_path(), ec);
  auto sink = std::make_shared<file_sink>(path, bytes_max, files_max);
  if (!sink->open())
    return cannot_open(path);
  return sink;
}

result<spdlog::sink_ptr> open_journal() {
  auto sink = std::make_shared<journal_sink>();
  if (!sink->open())
    return cannot_open(journal_path);
  return sink;
}

} // namespace muster::logging
