#pragma once

#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/support/accounts/ldap/configuration.hpp"
#include "actors/support/accounts/ldap/socket.hpp"

// libldap's handle; its header stays in connection.cpp.
struct ldap;
struct ldapmsg;

namespace muster::ldap {

/// A user's entry in the directory.
struct entry {
  std::string dn;
  std::vector<std::string> names;  ///< values of the name attribute
  std::vector<std::string> groups; ///< values of `memberOf`
};

/// A session with one LDAP server, which ends after the configured timeout.
/// Every call blocks. Not thread-safe.
///
/// All errors are `unavailable` and are meant for the operator: the server is
/// unreachable, fails certificate verification, or cannot execute the request.
/// The connection is unusable after an error.
class connection {
public:
  /// `how` must outlive the connection.
  connection(const configuration& how, std::stop_token stop);
  connection(const connection&) = delete;
  connection& operator=(const connection&) = delete;
  ~connection();

  /// Call this once, first. If the settings require TLS, it never falls back to
  /// plain text.
  result<void> open(const server_address& to);

  /// Returns whether the directory accepts the credentials. It may also reject
  /// them for other reasons than the password, such as a locked account.
  result<bool> bind(const std::string& dn, std::string_view password);

  /// Returns at most two entries below the base that have this name.
  result<std::vector<entry>> find(std::string_view name);

private:
  struct answer;

  std::unexpected<error> failed(std::string_view doing,
                                const answer& with) const;
  result<void> prepare(const server_address& to);
  result<void> start_tls();
  result<void> secure();
  /// Returns the next response message for a request.
  result<ldapmsg*> receive(int request);
  /// Frees the message.
  answer read_answer(ldapmsg* from);
  entry read_entry(ldapmsg* from) const;

  const configuration& how_;
  socket socket_;
  ::ldap* handle_ = nullptr;
};

} // namespace muster::ldap
