#include "actors/support/accounts/ldap/directory.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "actors/support/accounts/ldap/connection.hpp"
#include "actors/support/accounts/ldap/text.hpp"

namespace muster::ldap {

namespace {

/// Keeps every login from waiting for a server that is down.
constexpr milliseconds avoided_for{30'000};

constexpr const char* password_setting = "core.auth.ldap.password";

std::unexpected<error> refused() {
  return fail(errc::unauthenticated, "unknown user or wrong password");
}

/// No real name or password is longer.
constexpr std::size_t typed_bytes_max = 1024;

/// Directories treat an empty password as an anonymous bind and accept it (RFC
/// 4513, 5.1.2). A server may also stop reading at a NUL byte.
bool can_be_asked(std::string_view name, std::string_view password) {
  return name.find_first_not_of(" \t\r\n") != name.npos && !password.empty()
         && password.find('\0') == password.npos
         && std::max(name.size(), password.size()) <= typed_bytes_max;
}

} // namespace

directory::directory(configuration from, const clock& time)
    : from_(std::move(from)), time_(time), avoided_(from_.servers.size()),
      remote_({.title = "LDAP",
               .credentials = {{password_setting, from_.values.password.text}},
               .bound_to = {"core.auth.ldap.url", "core.auth.ldap.userDn"}}) {}

result<identity> directory::log_in(const std::string& name,
                                   const std::string& password,
                                   const std::stop_token& stop) {
  if (!can_be_asked(name, password))
    return refused();
  MUSTER_TRY(breaker_.admit());
  // It is decided before the name and the password are sent, so that no input
  // can open the breaker.
  bool is_reached = false;
  std::string problems;
  for (const auto at : order()) {
    if (stop.stop_requested())
      break;
    auto answer = ask(from_.servers[at], name, password, stop, is_reached);
    if (answer || answer.error().code == errc::unauthenticated) {
      avoided_[at] = steady_time{};
      breaker_.reached();
      remote_.succeeded();
      return answer;
    }
    if (!stop.stop_requested())
      avoided_[at] = time_.steady() + avoided_for;
    problems += (problems.empty() ? "" : "; ") + from_.servers[at].text() + ": "
                + answer.error().message;
  }
  auto why =
      fail(errc::unavailable, "no LDAP server is available: " + problems);
  if (is_reached)
    breaker_.reached();
  else if (!stop.stop_requested())
    breaker_.unreachable(why.error());
  if (!stop.stop_requested())
    remote_.failed(problems);
  return why;
}

result<identity> directory::ask(const server_address& server,
                                const std::string& name,
                                const std::string& password,
                                const std::stop_token& stop,
                                bool& is_reached) const {
  const auto& v = from_.values;
  connection to(from_, stop);
  MUSTER_TRY(to.open(server));
  const auto may_search =
      to.bind(v.account, remote_.credential(password_setting));
  MUSTER_TRY(may_search);
  is_reached = true;
  if (!*may_search)
    return fail(
        errc::unavailable,
        "the server rejected core.auth.ldap.userDn or core.auth.ldap.password");
  const auto found = to.find(name);
  MUSTER_TRY(found);
  const bool is_one = found->size() == 1 && !found->front().dn.empty();
  if (!is_one) {
    // Bind anyway and ignore the result, to take as long as a wrong password.
    static_cast<void>(to.bind("cn=nobody," + v.base, password));
    return refused();
  }
  const auto fits = to.bind(found->front().dn, password);
  MUSTER_TRY(fits);
  if (!*fits)
    return refused();
  return identity_of(found->front(), name);
}

std::vector<std::size_t> directory::order() const {
  std::vector<std::size_t> out(from_.servers.size());
  std::iota(out.begin(), out.end(), std::size_t{0});
  std::ranges::stable_partition(out, [this, now = time_.steady()](auto at) {
    return avoided_[at].load() <= now;
  });
  return out;
}

identity directory::identity_of(const entry& who,
                                const std::string& typed) const {
  const auto is_typed = [wanted = lower_case(typed)](const auto& each) {
    return lower_case(each) == wanted;
  };
  const auto same = std::ranges::find_if(who.names, is_typed);
  const auto& name = same != who.names.end() ? *same
                     : who.names.empty()     ? typed
                                             : who.names.front();
  return {std::string(user_prefix)
              + (from_.values.case_sensitive ? name : lower_case(name)),
          who.dn, who.groups, from_.roles_of(who.groups)};
}

} // namespace muster::ldap
