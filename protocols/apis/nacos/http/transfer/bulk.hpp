#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/core/access/caller.hpp"
#include "protocols/apis/nacos/configs/store.hpp"
#include "protocols/apis/nacos/http/transfer/archive.hpp"
#include "protocols/frontend/routing/route.hpp"

/// Reads and writes the configs of an import, export or clone. The coroutines
/// run on the request's thread and give each step its own deadline. Their
/// arguments must stay valid until they end.
namespace muster::nacos::transfer {

using boost::asio::awaitable;

/// The size limit of one export or clone, and the error for exceeding it.
inline constexpr std::size_t bytes_max = common::zip_limits{}.bytes_max;
std::unexpected<error> too_large();

/// What to do with a config that already exists.
enum class policy : std::uint8_t {
  abort, ///< keep it, and write none of the configs after it
  skip,
  overwrite,
};

/// Where and how configs are written.
struct destination {
  std::string space;
  policy on_conflict = policy::abort;
  bool validates = false;
  std::string user;
  std::string source_ip;
  access::caller caller;
  request_rules rules;
};

/// Checks that the caller is allowed to publish each config and that each is
/// valid. The error names the first that fails. This function is pure, but too
/// slow for an I/O thread.
result<void> check_all(std::span<const transfer_item> all,
                       const destination& to, bool has_masks);

/// Fails if the destination's config policy would refuse one of the configs.
awaitable<result<void>> check_policy(common::context& c,
                                     std::span<const transfer_item> all,
                                     const destination& to);

/// The stored config that a transferred one would replace.
struct target {
  std::string md5; ///< empty if there is none
  std::uint64_t revision = 0;
};

/// Returns one element for each config.
awaitable<result<std::vector<target>>>
read_targets(common::context& c, std::span<const transfer_item> all,
             const destination& to);

/// The result of `deliver`. It points into the delivered configs.
struct receipt {
  std::size_t written = 0;
  std::vector<const transfer_item*> skipped;
  std::vector<const transfer_item*> failed;
  /// The error that stopped the delivery early, unless the policy did.
  std::optional<error> trouble;
};

/// Publishes configs that have passed `check_all`, many at a time.
awaitable<receipt> deliver(common::context& c,
                           std::span<const transfer_item> all,
                           const destination& to);

awaitable<result<bool>> space_exists(common::context& c, std::string_view id);

/// Returns the ids of all matching configs that the caller is allowed to read.
awaitable<result<std::vector<std::uint64_t>>>
find_ids(common::context& c, configs::search_request request);

/// Returns the existing configs in the order of `ids`. Fails with
/// `permission_denied` if the caller is not allowed to read one, and with
/// `out_of_range` if they do not fit into an archive.
awaitable<result<std::vector<configs::stored_config>>>
collect(common::context& c, std::span<const std::uint64_t> ids);

transfer_item transfer_item_of(configs::stored_config stored);

} // namespace muster::nacos::transfer
