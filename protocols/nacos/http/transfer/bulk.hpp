#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/core/access/caller.hpp"
#include "protocols/common/requests/route.hpp"
#include "protocols/nacos/configs/store.hpp"
#include "protocols/nacos/http/transfer/archive.hpp"

/// Reading and writing many configs for one request. Coroutines run on its
/// thread, and give each step a deadline of its own; what is passed to them
/// lives until they end.
namespace muster::nacos::transfer {

using boost::asio::awaitable;

/// Of the configs of one export or clone, and the error beyond it.
inline constexpr std::size_t bytes_max = common::zip_limits{}.bytes_max;
std::unexpected<error> too_large();

/// What becomes of a config that is there already.
enum class policy : std::uint8_t {
  abort, ///< it stays, and none behind it is written
  skip,
  overwrite,
};

/// Where configs are to go, and how.
struct destination {
  std::string space;
  policy on_conflict = policy::abort;
  bool validates = false;
  std::string user;
  std::string source_ip;
  access::caller caller;
  request_rules rules;
};

/// Whether the caller may publish each of them, and each would be taken; the
/// error names the first that would not. Pure, and too long for an io thread.
result<void> check_all(std::span<const parcel> all, const destination& to);

/// Points into what was delivered.
struct receipt {
  std::size_t written = 0;
  std::vector<const parcel*> skipped;
  std::vector<const parcel*> failed;
  /// What ended it early, if not the policy.
  std::optional<error> trouble;
};

/// Publishes what has passed `check_all`, many at a time.
awaitable<receipt> deliver(common::context& c, std::span<const parcel> all,
                           const destination& to);

awaitable<result<bool>> space_exists(common::context& c, std::string_view id);

/// Of all that fit and that the caller may read.
awaitable<result<std::vector<std::uint64_t>>>
find_ids(common::context& c, configs::search_request wanted);

/// Those that exist, in the order of `ids`. `permission_denied` if the caller
/// may not read one; `out_of_range` for more than an archive holds.
awaitable<result<std::vector<configs::stored_config>>>
collect(common::context& c, std::span<const std::uint64_t> ids);

parcel parcel_of(configs::stored_config stored);

} // namespace muster::nacos::transfer
