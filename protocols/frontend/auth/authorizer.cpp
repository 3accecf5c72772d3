#include "protocols/frontend/auth/authorizer.hpp"

#include <algorithm>

#include "actors/support/accounts/own_token.hpp"

namespace muster::common {

bool auth_switches::guards(scope where) const noexcept {
  switch (where) {
  case scope::open:
    return open;
  case scope::admin:
    return admin;
  case scope::console:
    return console;
  case scope::accounts:
    return any();
  case scope::metrics:
    return metrics;
  case scope::always:
  case scope::product:
  case scope::anonymous:
    return false;
  }
  return true;
}

/// As in Nacos, the server identity gives no access to the console.
bool authorizer::is_server(scope where,
                           const shown_credentials& shown) const noexcept {
  return where != scope::console && authn_ && authn_->is_server(shown.server);
}

access::principal_ptr authorizer::nobody() const {
  const auto accounts = node_.accounts();
  return accounts ? switches_.nobody : nullptr;
}

std::optional<result<admitted>>
authorizer::recognise(scope where, access::transport_kind through,
                      std::string_view from,
                      const shown_credentials& shown) const {
  admitted out;
  out.caller.through = through;
  out.caller.from = from;
  if (!guards(where) || is_server(where, shown)
      || accounts::is_own_token(shown.token)) {
    out.caller.who = access::anybody();
    return out;
  }
  if (shown.empty() || !authn_) {
    out.caller.who = nobody();
    return out;
  }
  auto known = authn_->recognise(shown, from);
  if (!known)
    return std::nullopt;
  if (!*known)
    return std::unexpected(std::move(known->error()));
  return admit(std::move(**known), through, from);
}

admitted authorizer::admit(identity by, access::transport_kind through,
                           std::string_view from) {
  access::caller caller{
      .who = by.who, .by = by.by, .through = through, .from = from};
  return {std::move(caller), std::move(by)};
}

boost::asio::awaitable<result<admitted>>
authorizer::log_in(access::transport_kind through, std::string_view from,
                   std::string user, std::string password) const {
  auto known = co_await authn_->log_in(std::move(user), std::move(password),
                                       std::string(from));
  MUSTER_CO_TRY(known);
  co_return admit(std::move(*known), through, from);
}

access::caller authorizer::renew(const admitted& before) const {
  auto now = before.caller;
  if (now.who == access::anybody())
    return now; // no authentication was required
  if (before.by.who) {
    now.who =
        authn_->still_counts(before.by) ? authn_->who_now(before.by) : nullptr;
    return now;
  }
  now.who = nobody();
  return now;
}

bool authorizer::may_all(const access::caller& client, action action,
                         std::span<const std::string> resources) noexcept {
  return !resources.empty()
         && std::ranges::all_of(resources, [&](const std::string& one) {
              return client.may(action, one);
            });
}

result<void> authorizer::refuse() const {
  // With accounts, the message is the same as in Nacos.
  return fail(
      errc::permission_denied,
      node_.accounts()
          ? "authorization failed!"
          : "authentication is enabled, but this server has no accounts yet");
}

} // namespace muster::common
