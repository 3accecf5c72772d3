#pragma once

#include <string>

#include "tools/musterctl/cluster/cluster_client.hpp"
#include "tools/musterctl/io/shown_text.hpp"

/// Formats the member list and decides when a membership change is complete.
/// These functions do no I/O.
namespace muster::ctl {

/// Formats the table. Scripts depend on its columns.
std::string table_text(const member_table& from);

/// The same columns with the console's titles, for a terminal.
std::string titled_table_text(const member_table& from);

/// For JSON and YAML. The table's columns were released as strings, so numbers
/// and booleans are repeated under new names.
text_table typed_table(const member_table& from);

/// A warning if fewer than three members would vote without this one.
std::string quorum_warning(const member_table& from,
                           const std::string& address);

/// Says which partitions without a leader may need the member's data, or "".
std::string needed_data_text(const member_table& from, const member_row& row);

/// Returns one line per problem, or "" if there are none.
std::string trouble_text(const member_table& from, const std::string& node);

/// The desired state of a member.
enum class desired_member_state : std::uint8_t { added, drained, removed };

struct membership_progress {
  bool done = false;
  std::string text; ///< what is still missing
};

/// Reports a membership change's progress. Spell `address` as the table does.
membership_progress state_of(desired_member_state what,
                             const std::string& address,
                             const member_table& now);

} // namespace muster::ctl
