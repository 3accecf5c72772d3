#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/base/hash.hpp"

/// xDS resources as streams handle them: opaque bytes with a name and version.
namespace muster::xds {

/// In the order in which an aggregated stream sends them.
enum class resource_type : std::uint8_t {
  cluster,
  endpoints,
  listener,
  routes,
  service_entry,
};
inline constexpr std::size_t resource_type_count = 5;

/// Whether a client can subscribe to all resources of the type. A
/// state-of-the-world response of such a type is always complete.
constexpr bool has_wildcard(resource_type type) noexcept {
  return type != resource_type::endpoints && type != resource_type::routes;
}

/// A serialized resource without its name, so that aliases share it. Immutable.
struct encoded {
  std::string bytes;
  std::uint64_t hash = 0;
};
using encoded_ptr = std::shared_ptr<const encoded>;

inline encoded_ptr make_encoded(std::string bytes) {
  const auto hash = stable_hash(bytes);
  return std::make_shared<const encoded>(encoded{std::move(bytes), hash});
}

/// Either may be null.
inline bool has_same_content(const encoded_ptr& a,
                             const encoded_ptr& b) noexcept {
  return a == b || (a && b && a->hash == b->hash);
}

struct resource {
  std::string_view name;
  encoded_ptr body;

  /// Depends only on the content, so it is the same on all nodes.
  std::uint64_t version() const noexcept {
    return stable_hash(name, body->hash);
  }
};

/// 16 hexadecimal digits.
std::string version_text(std::uint64_t version);

/// Which resources of one type may differ between two views.
struct view_changes {
  bool is_everything = false;
  /// The `name_key` of each name that may be affected, sorted.
  std::vector<std::uint64_t> keys;
  /// The affected names that a wildcard includes, in either view.
  std::vector<std::string> listed;
  /// One of those is a cluster that changes from EDS to DNS.
  bool switches_to_dns = false;
};

/// Routes that work like the current ones, and also name the clusters that the
/// next ones add, where no request reaches them.
struct route_preview {
  encoded_ptr body;
  /// What a client subscribes to because of it.
  std::vector<std::string> clusters;
  std::vector<std::string> endpoints;
};

/// The resources that one kind of client may see at one moment. Its content
/// never changes. The streams of one event loop share it, on that loop's
/// thread.
class resource_view {
public:
  virtual ~resource_view() = default;

  /// These return null if there is no such resource. The first also accepts
  /// aliases, and the second only the names in `listed`.
  virtual encoded_ptr find(resource_type type, std::string_view name) const = 0;
  virtual encoded_ptr find_listed(resource_type type,
                                  std::string_view name) const = 0;

  /// What a wildcard subscribes to. Both results live as long as the view.
  virtual const std::vector<resource>& listed(resource_type type) const = 0;
  virtual const view_changes& changes_since(const resource_view& earlier,
                                            resource_type type) const = 0;

  /// The step between the routes `name` of `earlier` and those of this view, if
  /// the client needs one.
  virtual std::optional<route_preview>
  preview_routes(const resource_view& earlier, std::string_view name) const = 0;
};
using view_ptr = std::shared_ptr<const resource_view>;

} // namespace muster::xds
