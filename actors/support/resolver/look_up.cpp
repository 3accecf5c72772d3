#include "actors/support/resolver/look_up.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <map>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

#include <netdb.h>
#include <sys/socket.h>

namespace muster {

namespace {

/// The limit on concurrent lookups, each of which has a thread.
constexpr std::size_t flights_max = 64;

std::string why(int code) {
  return code == EAI_SYSTEM ? std::generic_category().message(errno)
                            : std::string(gai_strerror(code));
}

/// Returns the addresses, or the error code of getaddrinfo(3).
std::expected<ip_addresses, int> ask(const std::string& host, int flags) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = flags;
  addrinfo* found = nullptr;
  if (const int code = getaddrinfo(host.c_str(), nullptr, &hints, &found);
      code != 0)
    return std::unexpected(code);
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found,
                                                             freeaddrinfo);
  ip_addresses out;
  for (const auto* each = found; each != nullptr; each = each->ai_next) {
    char text[NI_MAXHOST];
    if (getnameinfo(each->ai_addr, each->ai_addrlen, text, sizeof text, nullptr,
                    0, NI_NUMERICHOST)
            == 0
        && std::ranges::find(out, text) == out.end())
      out.emplace_back(text);
  }
  return out;
}

result<ip_addresses> ask_system(const std::string& host) {
  auto found = ask(host, 0);
  if (found)
    return std::move(*found);
  const bool none = found.error() == EAI_NONAME || found.error() == EAI_NODATA;
  return fail(none ? errc::not_found : errc::unavailable,
              "cannot resolve " + host + ": " + why(found.error()));
}

/// The thread blocks all signals, because another thread waits for them.
template <class F>
void run_apart(F f) {
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  try {
    std::thread(std::move(f)).detach();
  } catch (...) {
    pthread_sigmask(SIG_SETMASK, &before, nullptr);
    throw;
  }
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

} // namespace

struct name_look_up::flight {
  std::mutex mutex;
  std::condition_variable landed;
  std::optional<result<ip_addresses>> answer;

  void land(result<ip_addresses> with) {
    {
      const std::lock_guard lock(mutex);
      answer = std::move(with);
    }
    landed.notify_all();
  }
};

/// The running lookups by host. It is leaked, as a thread may outlive `main`.
struct name_look_up::flights {
  std::mutex mutex;
  std::map<std::string, std::shared_ptr<flight>> by_host;

  static flights& all() {
    static auto& one = *new flights;
    return one;
  }
  void end(const std::string& host) {
    const std::lock_guard lock(mutex);
    by_host.erase(host);
  }
};

std::shared_ptr<name_look_up::flight>
name_look_up::begin(const std::string& host, const resolve_function& by) {
  auto& all = flights::all();
  const std::lock_guard lock(all.mutex);
  if (const auto known = all.by_host.find(host); known != all.by_host.end())
    return known->second;
  auto begun = std::make_shared<flight>();
  if (all.by_host.size() >= flights_max) {
    begun->land(
        fail(errc::unavailable,
             "cannot resolve " + host + ": too many lookups in progress"));
    return begun;
  }
  all.by_host.emplace(host, begun);
  try {
    run_apart([host, by, begun] {
      auto answer = by(host);
      // Later callers start a new lookup.
      flights::all().end(host);
      begun->land(std::move(answer));
    });
  } catch (const std::system_error& problem) {
    all.by_host.erase(host);
    begun->land(fail(errc::unavailable,
                     "cannot resolve " + host + ": " + problem.what()));
  }
  return begun;
}

name_look_up::name_look_up(const std::string& host)
    : name_look_up(host, ask_system) {}

name_look_up::name_look_up(const std::string& host, const resolve_function& by)
    : host_(host) {
  if (auto numeric = ask(host, AI_NUMERICHOST); numeric) {
    flight_ = std::make_shared<flight>();
    flight_->land(std::move(*numeric));
  } else {
    flight_ = begin(host, by);
  }
}

result<ip_addresses> name_look_up::wait_until(steady_time latest) const {
  std::unique_lock lock(flight_->mutex);
  if (flight_->landed.wait_until(
          lock, latest, [this] { return flight_->answer.has_value(); }))
    return *flight_->answer;
  return fail(errc::deadline_exceeded,
              "cannot resolve " + host_ + ": the DNS lookup timed out");
}

result<ip_addresses> look_up(const std::string& host, milliseconds at_most) {
  return name_look_up(host).wait_until(system_clock().steady() + at_most);
}

} // namespace muster
