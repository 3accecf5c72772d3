#pragma once

#include <string>

#include "tools/musterctl/cluster/cluster_client.hpp"
#include "tools/musterctl/io/shown_text.hpp"

/// What people read of the members, and when a change of them is over. Pure.
namespace muster::ctl {

/// The table; scripts read its columns.
std::string table_text(const member_table& from);

/// For JSON and YAML. The table's columns were released as strings, so numbers
/// and booleans are repeated under new names.
text_table typed_table(const member_table& from);

/// A warning if fewer than three members would vote without this one.
std::string quorum_warning(const member_table& from,
                           const std::string& address);

/// What is not well, a line each; empty if all is.
std::string trouble_text(const member_table& from, const std::string& node);

/// What an operator wants of a member.
enum class member_wish : std::uint8_t { added, drained, removed };

struct wish_state {
  bool done = false;
  std::string text; ///< what is still missing
};

/// How far it is; `address` as the table has it.
wish_state state_of(member_wish what, const std::string& address,
                    const member_table& now);

} // namespace muster::ctl
