#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "protocols/apis/xds/mapping/registry.hpp"

/// Stored history that lets all nodes serve the same xDS resources: which of
/// two services had a host name first, and which earlier versions of traffic
/// rules are in force. Any node writes it, and only while it matters. Pure.
namespace muster::xds {

/// A service with a stored age is older than all others. Their ages begin here.
inline constexpr std::uint64_t unstored_ages = std::uint64_t{1} << 62U;

/// The limits of one namespace.
inline constexpr std::size_t stored_ages_max = 10'000;
inline constexpr std::size_t stored_version_bytes_max = std::size_t{4} << 20U;

/// A service that returns within this time gets its hosts back.
inline constexpr milliseconds unused_age_kept{3'600'000};
/// A version's writer may have seen a change that this node has yet to see.
inline constexpr milliseconds unused_version_kept{10'000};

struct record_key {
  std::optional<version_use> use; ///< empty for the age of a service
  std::string space;
  std::string name; ///< of the source, or the service's canonical name
  auto operator<=>(const record_key&) const = default;
};

record_key age_key(const service_key& service);

/// The name of the record's catalog document, without the kind. With an empty
/// `name`, it is the prefix of all such records of the namespace.
std::string document_name(const record_key& key);
std::optional<record_key> parse_document_name(std::string_view name);

/// `text` points into the body of the document.
struct record_body {
  std::uint64_t number = 0; ///< the age, or the revision
  std::string_view text;
};
record_body parse_record(std::string_view body);

struct stored_record {
  record_body body;
  std::uint64_t index = 0; ///< of its last change
};

struct record_write {
  record_key key;
  std::uint64_t index = 0; ///< of the record that it replaces, if there is one
  std::optional<std::string> body; ///< empty for a removal
};

/// Decides what to write. It remembers since when a record has been unused.
class record_planner {
public:
  struct plan {
    /// One command's worth. The rest follows in the next plan.
    std::vector<record_write> writes;
    std::optional<steady_time> next_removal;
    std::vector<std::string> full_namespaces; ///< they have reached a limit
  };

  /// `now` must have been encoded with the ages in `stored`.
  plan next(const registry_snapshot& now,
            const std::map<record_key, stored_record>& stored, steady_time at);

private:
  std::map<record_key, steady_time> unused_since_;
};

} // namespace muster::xds
