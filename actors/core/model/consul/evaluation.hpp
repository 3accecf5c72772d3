#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/core/model/consul/rules.hpp"
#include "actors/core/model/orphan_kind.hpp"

/// Validates writes of Consul ACLs, queries and mesh records. For this folder.
namespace muster::model::consul {

using cause = violation::cause;
/// Nullopt if the write is valid.
using verdict = std::optional<violation>;

violation violated(cause reason, std::string_view kind,
                   std::string_view subject = {}, std::uint64_t number = 0);

/// One run of the rules: what they read, and the writes that they collect.
struct evaluation {
  record_reader& stored;
  pb::DocumentChange& out;

  pb::DocumentChange::Write& put(std::string_view kind, std::string_view name,
                                 std::string body) const;
  void erase(std::string_view kind, std::string_view name) const;
  /// Whether a document other than `name` has this value in an indexed field.
  bool is_taken(std::string_view kind, std::string_view field,
                std::string_view value, std::string_view name) const;
};

// acl.cpp
verdict put_acl_record(const evaluation& in,
                       const pb::ConsulWrite::Put& command);
verdict erase_acl_record(const evaluation& in,
                         const pb::ConsulWrite::Erase& command);
verdict put_token(const evaluation& in,
                  const pb::ConsulWrite::TokenPut& command);
void erase_expired_tokens(const evaluation& in,
                          const pb::ConsulWrite::ExpiredTokens& command);

// queries.cpp
verdict put_query(const evaluation& in, const pb::ConsulWrite::Put& command);
verdict erase_query(const evaluation& in,
                    const pb::ConsulWrite::Erase& command);

// mesh.cpp
verdict edit_intentions(const evaluation& in,
                        const pb::ConsulWrite::IntentionEdit& command);
/// Sets the port and the virtual IPs in `registration`.
verdict assign_addresses(const evaluation& in,
                         const pb::ConsulWrite::MeshRegistration& command,
                         pb::Registration& registration);
extern const orphan_kind unused_virtual_ips;

} // namespace muster::model::consul
