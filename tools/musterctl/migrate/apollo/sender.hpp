#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "tools/musterctl/migrate/apollo/space.hpp"
#include "tools/musterctl/migrate/migration.hpp"

/// The sending side of a migration from Apollo. A unit is an object that is
/// migrated as a whole, such as an application or a namespace.
namespace muster::ctl::apollo {

/// Reports that a unit of the source is not migrated.
void report_skipped_unit(const mg::Unit& unit, const std::string& why);

/// Sends units to the node's Apollo API, prints each difference and counts the
/// outcomes. Throws `state_error`.
class sender {
public:
  /// An empty `token` selects the normal login. The constructor checks that the
  /// API accepts the credentials.
  sender(node_client to, const migration_options& options, std::string token);

  /// Sends units other than namespaces. They must not depend on each other.
  void send(const std::vector<mg::Unit>& units);
  /// Sends a namespace, given as rows of the table `Namespace`.
  void send(const database& from, const row& main, const row* branch);

  /// Whether the source has this unit, and Muster has it or would have it.
  bool has(mg::Unit::WhatCase kind, const std::string& name) const;

  /// Reports units from earlier runs that the source no longer has.
  void finish();

  std::string totals_text() const;
  std::size_t refused() const { return refused_; }
  bool has_written() const { return has_written_; }

private:
  using name = std::pair<mg::Unit::WhatCase, std::string>;
  /// Indexed by `mg::Verdict::Kind`.
  using counts = std::array<std::size_t, mg::Verdict::Kind_ARRAYSIZE>;

  mg::Answer ask(const char* path, const google::protobuf::MessageLite& message,
                 int verdicts) const;
  mg::Answer offer(const std::vector<mg::Unit>& units, bool to_take);
  mg::Verdict bring(const mg::Unit& unit, space& rows);
  void sweep();
  void report_extra_units(bool of_portal) const;
  void count(const mg::Unit& unit, const mg::Verdict& said);

  const node_client to_;
  const migration_options& wanted_;
  const std::string token_;
  /// The lowercase names of all units sent; true if Muster also has the unit.
  std::map<name, bool> seen_;
  std::map<mg::Unit::WhatCase, counts> counts_;
  std::size_t items_ = 0, commits_ = 0, releases_ = 0, histories_ = 0;
  std::size_t branches_ = 0, refused_ = 0;
  bool has_written_ = false;
  steady_time next_progress_;
};

} // namespace muster::ctl::apollo
