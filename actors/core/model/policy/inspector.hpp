#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/policy/rules.hpp"

namespace muster::model::policies {

/// Finds the versions of configs that a changed row gives to clients, for their
/// validation.
///
/// Lives within one command or query, on its thread.
class inspector {
public:
  /// Returns the scope's policy, or null. The result must outlive the object.
  using policy_lookup = std::function<const wire::Policy*(const wire::Scope&)>;
  using receiver = std::function<void(const wire::Policy&, served_config)>;

  inspector(const state_reader& before, const state_reader& after,
            policy_lookup find_policy, receiver receive);

  /// Reports what the row serves in `after`, unless nothing about that differs
  /// from `before`. Ignores the rows of other tables.
  void inspect(table_id table, std::string_view key);

  /// A range of rows that serve configs.
  struct row_range {
    table_id table;
    std::string prefix;
  };
  /// All the rows of a scope.
  static std::vector<row_range> ranges_of(const wire::Scope& scope);

  /// Explains why the scope's policy does not cover everything that clients get
  /// through this row. Empty if it does.
  std::string gap_in(table_id table, std::string_view key) const;

private:
  void nacos_config(std::string_view key);
  void nacos_gray(std::string_view row);
  void nacos_overlay(std::string_view key);
  void apollo_namespace(std::string_view key);
  void conflux_rules(std::string_view key);
  void conflux_version(std::string_view key);

  const state_reader& before_;
  const state_reader& after_;
  policy_lookup find_policy_;
  receiver receive_;
};

} // namespace muster::model::policies
