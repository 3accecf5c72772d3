#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "actors/core/model/keys.hpp"
#include "actors/core/model/policy/tables.hpp"

/// What a config policy requires of one config. Pure; any thread.
namespace muster::model::policies {

inline constexpr int rules_max = 100;
inline constexpr std::uint32_t approvals_max = 10;
inline constexpr std::size_t policy_bytes_max = std::size_t{1} << 20U;
inline constexpr std::size_t problem_bytes_max = 1'000;
/// People see it instead of a secret.
inline constexpr std::string_view mask_placeholder = "<masked by Muster>";

wire::Scope nacos_scope(std::string_view space);
wire::Scope apollo_scope(std::string_view env, std::string_view app);
wire::Scope conflux_scope(std::string_view tenant);
wire::Scope cluster_scope();
/// Whether the config partitions need a copy of the scope's record.
bool is_distributed(const wire::Scope& scope);
/// `api` is `nacos`, `apollo` or `conflux`. Apollo's `name` is `ENV/APP`.
result<wire::Scope> scope_named(std::string_view api, std::string_view name);

/// The two arguments of `scope_named`.
std::string api_name(const wire::Scope& scope);
std::string scope_name(const wire::Scope& scope);

/// Such as `the namespace prod`.
std::string scope_in_words(const wire::Scope& scope);
/// The flag that selects the scope in `musterctl policy`.
std::string scope_as_flag(const wire::Scope& scope);

result<void> check_scope(const wire::Scope& scope);
/// Checks everything but the text of the schemas.
result<void> check_policy(const wire::Policy& policy);

/// One version of a config, as its clients would get it.
struct served_config {
  /// What the patterns match, such as `GROUP/DATAID`.
  std::string path;
  /// For messages about a version other than the main one.
  std::string variant = {};
  std::string content;
  std::string type;
  /// The type before this write. Empty for a new config.
  std::string stored_type = {};
  /// Whether `type` replaces `stored_type` for later writes.
  bool sets_type = true;
  /// The system that it is copied from, if any.
  std::string source = {};
  bool is_encrypted = false;
  /// Clients already get this content.
  bool is_unchanged = false;
  /// Apollo properties, which have no syntax. `content` is a JSON object.
  bool is_key_values = false;
};

bool is_exempt(const wire::Policy& policy, const served_config& config);
void add_matching_patterns(const wire::Policy& policy,
                           const served_config& config,
                           std::set<std::string>& to);

/// Returns what must be validated, or a document with a `problem`. Returns
/// nullopt if the policy accepts the config without validation.
std::optional<wire::Document> judge_config(const wire::Policy& policy,
                                           served_config config);

/// Whether a publish must leave the stored type as it is, because the policy
/// checks the config by that type. SDKs send `text` unless a type is named.
bool keeps_stored_type(const state_reader& state, const config_key& name,
                       const std::string& stored, std::string_view requested);

/// The error of a write whose document has this problem.
error violation_of(const wire::Document& document, std::string_view problem);
/// Whether `text` is the message of such an error.
bool is_violation_text(std::string_view text);

} // namespace muster::model::policies
