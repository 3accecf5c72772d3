#pragma once

#include <string>

#include "tools/musterctl/node_client.hpp"

namespace muster::ctl {

struct migration_options {
  node_options to;
  /// The source: its URL, and what goes before what the URL says.
  std::string from, user, ca, time_zone;
  bool dry_run = false;
  bool overwrite = false;
};

/// Sends all that the source has to a node. Prints each difference as it is
/// found and then the sums, and progress to standard error. An error, too, if
/// any record was refused. -> the last words
result<std::string> migrate(const migration_options& wanted);

} // namespace muster::ctl
