#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "actors/core/base/database_url.hpp"
#include "tools/musterctl/client/node_client.hpp"

/// Implements `musterctl migrate`, which copies Nacos or Apollo data to Muster.
namespace muster::ctl {

struct apollo_options {
  std::string env; ///< empty if the source is Nacos
  std::string portal, portal_user;
  std::string token, token_file;
  std::uint16_t port = 8080;
};

struct migration_options {
  node_options to;
  /// The source's URL, and options that override the values in the URL.
  std::string from, user, ca, time_zone;
  bool dry_run = false;
  bool overwrite = false;
  apollo_options apollo;
};

/// Sends all records of the source to a node. Prints each difference as it is
/// found and then the totals; progress goes to standard error. Returns the
/// closing message, or an error, including when any record was rejected.
result<std::string> migrate(const migration_options& options);

/// Prompts for the password, unless `user` is empty.
result<secret> password_of(const std::string& user);
/// Parses the database URL in `options.from`. `flag` is used in messages.
result<database_url> url_of(const std::string& flag,
                            const migration_options& options,
                            const secret& password);

/// The results of an aborted and of a completed migration.
std::unexpected<error> migration_aborted(const error& why, bool has_written);
result<std::string> migration_summary(const std::string& totals_text,
                                      std::size_t refused, bool dry_run);

} // namespace muster::ctl
