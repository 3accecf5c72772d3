#include "tools/musterctl/io/password_input.hpp"

#include <csignal>
#include <cstdio>

#include <poll.h>
#include <sys/signalfd.h>
#include <termios.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <optional>
#include <system_error>

#include "actors/core/base/error_reason.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl {

namespace {

/// Far more than a server accepts, so longer input cannot be a password.
constexpr std::size_t password_bytes_max = 4096;

/// Reads byte by byte, to leave the input after this line unconsumed.
result<std::string> read_line(int input) {
  std::string line;
  for (;;) {
    char next = 0;
    const auto got = ::read(input, &next, 1);
    if (got < 0 && errno == EINTR)
      continue;
    if (got < 0)
      return fail(errc::failed_precondition,
                  "the password cannot be read: "
                      + std::system_category().message(errno));
    if (got == 0 || next == '\n')
      break;
    line += next;
    if (line.size() > password_bytes_max)
      return fail(errc::invalid_argument, "the password is too long");
  }
  // Editors on Windows start a file with a byte order mark.
  if (line.starts_with("\xEF\xBB\xBF"))
    line.erase(0, 3);
  if (line.ends_with('\r'))
    line.pop_back();
  if (line.empty())
    return fail(errc::invalid_argument, "no password was given",
                error_reason::no_password);
  return line;
}

/// Disables a terminal's echo. Signals that end or stop the program are blocked
/// until echo is restored; otherwise it would stay off for the next program.
class hidden_typing {
public:
  explicit hidden_typing(int terminal) : terminal_(terminal) {
    sigset_t held;
    sigemptyset(&held);
    for (const int each : {SIGINT, SIGQUIT, SIGTERM, SIGHUP, SIGTSTP})
      sigaddset(&held, each);
    pthread_sigmask(SIG_BLOCK, &held, &before_);
    signals_ = signalfd(-1, &held, SFD_CLOEXEC);
    hides_ = signals_ >= 0 && tcgetattr(terminal_, &shown_) == 0;
    auto hidden = shown_;
    hidden.c_lflag &= ~static_cast<tcflag_t>(ECHO);
    hides_ = hides_ && tcsetattr(terminal_, TCSAFLUSH, &hidden) == 0;
  }
  hidden_typing(const hidden_typing&) = delete;
  ~hidden_typing() {
    if (hides_)
      tcsetattr(terminal_, TCSANOW, &shown_);
    if (signals_ >= 0)
      ::close(signals_);
    pthread_sigmask(SIG_SETMASK, &before_, nullptr);
  }

  bool hides() const { return hides_; }

  /// Returns false if a signal arrived first.
  bool wait_for_line() const {
    std::array<pollfd, 2> both{{{signals_, POLLIN, 0}, {terminal_, POLLIN, 0}}};
    while (::poll(both.data(), both.size(), -1) < 0 && errno == EINTR)
      ;
    return both[0].revents == 0;
  }

private:
  int terminal_;
  int signals_ = -1;
  bool hides_ = false;
  sigset_t before_{};
  termios shown_{};
};

/// Returns nullopt if a signal arrived first and did not end the program.
std::optional<result<std::string>> ask_once(const std::string& question,
                                            int terminal) {
  std::optional<result<std::string>> line;
  const hidden_typing now(terminal);
  if (!now.hides())
    return fail(
        errc::failed_precondition,
        "this terminal cannot hide the password; pipe it to standard input");
  std::fprintf(stderr, "%s: ", printable(question).c_str());
  if (now.wait_for_line())
    line = read_line(terminal);
  // The newline that the user typed was not echoed.
  std::fputc('\n', stderr);
  return line;
}

} // namespace

result<std::string> read_password(const std::string& question, int input) {
  if (::isatty(input) == 0)
    return read_line(input);
  for (;;)
    if (auto line = ask_once(question, input))
      return std::move(*line);
}

result<std::string> read_new_password(const std::string& user, int input) {
  auto first = read_password("New password for " + user, input);
  if (!first || ::isatty(input) == 0)
    return first;
  const auto again = read_password("Repeat the password", input);
  if (again && *again != *first)
    return fail(errc::invalid_argument,
                "the passwords do not match; nothing was changed");
  return again;
}

} // namespace muster::ctl
