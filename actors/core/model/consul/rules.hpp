#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "muster/consul.pb.h"

/// The rules for Consul's ACL records, prepared queries, intentions, virtual
/// IPs and sidecar ports. They turn a write into a plain change of the catalog.
///
/// `consul_domain` runs them on the tables. A front end runs them on its
/// snapshot first (core/catalog/rule_check.hpp), to report violations. Pure,
/// any thread.
namespace muster::model::consul {

/// The tagged address under which instances show their virtual IP.
inline constexpr std::string_view virtual_tag = "consul-virtual";

/// What the rules read. It lives for one evaluation, on that thread.
class record_reader {
public:
  virtual ~record_reader() = default;

  virtual std::optional<pb::DocumentRecord> find(std::string_view kind,
                                                 std::string_view name) = 0;
  /// The names of the documents with this value, ignoring case, in an indexed
  /// `document_field`.
  virtual std::vector<std::string> names_with(std::string_view kind,
                                              std::string_view field,
                                              std::string_view value) = 0;
  virtual bool has_session(std::string_view id) = 0;
  /// Returns nullopt if the host has no such service.
  virtual std::optional<std::uint32_t> port_of(std::string_view host,
                                               std::string_view id) = 0;
  /// `port` must not be below `first_sidecar_port`.
  virtual bool is_port_taken(std::string_view host, std::uint32_t port) = 0;
};

/// Why a write is rejected. The front end renders it as Consul's error.
struct violation {
  /// The comments name the `subject` and the `number`.
  enum class cause : std::uint8_t {
    outdated, ///< a record that the front end relied on has changed
    missing,  ///< the record to update
    nothing_to_delete,
    missing_reference, ///< the referenced record, which has that `kind`
    missing_session,   ///< its ID
    builtin_changed,
    builtin_deleted, ///< its name
    name_missing,
    name_invalid,
    name_reserved,
    name_taken, ///< the name
    id_in_use,  ///< the token's field
    secret_changed,
    locality_changed, ///< the accessor
    bootstrapped,     ///< the index of the bootstrap
    duplicate_source, ///< its name and its position
    too_large,        ///< the size that the record would have
  };
  cause what = cause::outdated;
  std::string kind; ///< of the document
  std::string subject = {};
  std::uint64_t number = 0;
};

/// Returns a change of documents, or a batch that begins with one. It has no
/// guards, so it is valid only for the state that `stored` shows.
std::expected<pb::CatalogChange, violation>
evaluate(record_reader& stored, const pb::ConsulWrite& write);

} // namespace muster::model::consul
