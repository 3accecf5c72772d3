#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "actors/core/base/database_url.hpp"
#include "tools/musterctl/client/node_client.hpp"

namespace muster::ctl {

struct apollo_options {
  std::string env; ///< empty: the source is a Nacos
  std::string portal, portal_user;
  std::string token, token_file;
  std::uint16_t port = 8080;
};

struct migration_options {
  node_options to;
  /// The source: its URL, and what goes before what the URL says.
  std::string from, user, ca, time_zone;
  bool dry_run = false;
  bool overwrite = false;
  apollo_options apollo;
};

/// Sends all that the source has to a node. Prints each difference as it is
/// found and then the sums, and progress to standard error. An error, too, if
/// any record was refused. -> the last words
result<std::string> migrate(const migration_options& wanted);

/// Asks for it, unless `user` is empty.
result<secret> password_of(const std::string& user);
/// The database that `wanted.from` names. `flag` is for messages.
result<database_url> url_of(const std::string& flag,
                            const migration_options& wanted,
                            const secret& password);

/// The two ends of a migration.
std::unexpected<error> broken_off(const error& why, bool has_written);
result<std::string> summed_up(const std::string& sums, std::size_t refused,
                              bool dry_run);

} // namespace muster::ctl
