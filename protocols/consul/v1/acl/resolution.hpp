#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "protocols/consul/v1/base/documents.hpp"

/// From the secret that a request shows to what it may do.
namespace muster::consul::v1 {

/// Sorts of documents. Tokens are named by their accessors; `acl_secrets` lead
/// there from the sum of a secret.
inline constexpr std::string_view acl_tokens = "acl-token",
                                  acl_secrets = "acl-secret",
                                  acl_policies = "acl-policy",
                                  acl_roles = "acl-role",
                                  acl_methods = "acl-method",
                                  acl_bindings = "acl-binding",
                                  acl_bootstrap = "acl-bootstrap";

/// Stands for a secret that its reader may not see.
inline constexpr std::string_view hidden = "<hidden>";

bool is_bootstrapped(const call& c);

/// Of an empty secret: the default token, else the anonymous one. Null: nobody
/// has it, or its time is over. The same object as long as its rights are.
std::shared_ptr<const token> resolve_token(const call& c,
                                           std::string_view secret);

/// As `find_document` and `all_documents`, with what is built in, and without
/// tokens whose time is over.
std::optional<json::object> find_acl(const call& c, std::string_view sort,
                                     std::string_view id);
std::vector<json::object> all_acl(const call& c, std::string_view sort);
std::optional<json::object> find_acl_named(const call& c, std::string_view sort,
                                           std::string_view name);

bool has_expired(const call& c, const json::object& one);

/// What a template comes to for that name.
json::object synthetic_policy(std::string_view template_name,
                              std::string_view name);
/// Of a token: those that it and its roles link, and those of their identities.
std::vector<json::object> policies_of(const call& c,
                                      const json::object& holder);

/// With `Hash`, which changes with anything else.
json::object with_hash(json::object one);

} // namespace muster::consul::v1
