#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "protocols/apis/consul/v1/base/documents.hpp"

/// Resolves a request's secret to its permissions.
namespace muster::consul::v1 {

/// Replaces a secret that the caller is not allowed to see.
inline constexpr std::string_view hidden = "<hidden>";

bool is_bootstrapped(const call& c);

/// An empty secret resolves to the default token, or else the anonymous one.
/// Returns null for an unknown or expired token. The same object is returned as
/// long as the token's permissions do not change.
std::shared_ptr<const token> resolve_token(const call& c,
                                           std::string_view secret);

/// The rules of all of a token's policies that apply in this datacenter.
std::vector<acl::rule> rules_of_token(const call& c, std::string_view accessor);
std::shared_ptr<const token> make_token(std::string accessor,
                                        acl::token_permissions permissions,
                                        std::uint64_t expires_ms);
/// The emergency token, which can write the node's agent and read all nodes.
std::shared_ptr<const token> recovery_token_for(const std::string& node);

/// Like `find_document` and `all_documents`, but these include built-in
/// documents and omit expired tokens.
std::optional<json::object> find_acl(const call& c, std::string_view sort,
                                     std::string_view id);
std::vector<json::object> all_acl(const call& c, std::string_view sort);
std::optional<json::object> find_acl_named(const call& c, std::string_view sort,
                                           std::string_view name);

bool has_expired(const call& c, const json::object& object);

/// Returns the policy that a template yields for this name.
json::object synthetic_policy(std::string_view template_name,
                              std::string_view name);
/// Returns the policies of a token, its roles and their identities.
std::vector<json::object> policies_of(const call& c,
                                      const json::object& holder);

/// Adds `Hash`, which changes whenever another field does.
json::object with_hash(json::object object);

} // namespace muster::consul::v1
