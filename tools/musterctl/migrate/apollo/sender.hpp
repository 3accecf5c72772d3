#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "tools/musterctl/migrate/apollo/space.hpp"
#include "tools/musterctl/migrate/migration.hpp"

namespace muster::ctl::apollo {

/// Prints that the source has it, and that it stays out.
void leave_out(const mg::Unit& unit, const std::string& why);

/// Sends units to Apollo's door, prints each difference, and keeps count.
/// Throws `state_error`.
class sender {
public:
  /// `token`: empty for the usual log-in. Asks whether the door lets it in.
  sender(node_client to, const migration_options& wanted, std::string token);

  /// Any but namespaces; none of them belongs to another of them.
  void send(const std::vector<mg::Unit>& units);
  /// Rows of the table `Namespace`.
  void send(const database& from, const row& main, const row* branch);

  /// Whether the source has one of that name, and Muster has or would have it.
  bool has(mg::Unit::WhatCase kind, const std::string& name) const;

  /// Names what earlier runs brought and the source has no more.
  void finish();

  std::string sums() const;
  std::size_t refused() const { return refused_; }
  bool has_written() const { return has_written_; }

private:
  using name = std::pair<mg::Unit::WhatCase, std::string>;
  /// By `mg::Verdict::Kind`.
  using counts = std::array<std::size_t, mg::Verdict::Kind_ARRAYSIZE>;

  mg::Answer ask(const char* path, const google::protobuf::MessageLite& what,
                 int verdicts) const;
  mg::Answer offer(const std::vector<mg::Unit>& units, bool to_take);
  mg::Verdict bring(const mg::Unit& unit, space& rows);
  void sweep();
  void name_extras(bool of_portal) const;
  void count(const mg::Unit& unit, const mg::Verdict& said);

  const node_client to_;
  const migration_options& wanted_;
  const std::string token_;
  /// All that was sent, in lower case; true if Muster has it, too.
  std::map<name, bool> seen_;
  std::map<mg::Unit::WhatCase, counts> counts_;
  std::size_t items_ = 0, commits_ = 0, releases_ = 0, histories_ = 0;
  std::size_t branches_ = 0, refused_ = 0;
  bool has_written_ = false;
  steady_time next_progress_;
};

} // namespace muster::ctl::apollo
