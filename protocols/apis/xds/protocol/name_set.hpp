#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/base/result.hpp"
#include "protocols/apis/xds/protocol/weak_pool.hpp"

namespace muster::xds {

/// The limits of one subscription.
inline constexpr std::size_t names_max = 100'000;
inline constexpr std::size_t name_bytes_max = std::size_t{8} << 20U;

/// Maps a name to a key by which `view_changes` reports it. Different names may
/// have the same key.
using name_key = std::uint64_t (*)(std::string_view name);

/// The xDS resource names that a client has subscribed to. Immutable.
class name_set {
public:
  /// `sorted` has no duplicates.
  name_set(std::span<const std::string_view> sorted, name_key key_of);
  name_set(const name_set&) = delete;
  name_set& operator=(const name_set&) = delete;
  ~name_set() = default;

  /// Sorted. The views live as long as the set.
  const std::vector<std::string_view>& names() const noexcept { return names_; }
  bool contains(std::string_view name) const noexcept;
  /// Compares by checksum, in any order. Every state-of-the-world ACK repeats
  /// all names, so this must be cheap.
  bool is_repeated_by(std::span<const std::string_view> names) const noexcept;
  /// Appends the names that have one of the sorted `keys`.
  void select(std::span<const std::uint64_t> keys,
              std::vector<std::string_view>& out) const;
  std::size_t memory_bytes() const noexcept;

private:
  std::string text_;
  std::vector<std::string_view> names_;
  std::vector<std::pair<std::uint64_t, std::uint32_t>> by_key_;
  std::uint64_t checksum_;
};
using name_set_ptr = std::shared_ptr<const name_set>;

/// Gives streams with the same subscription one `name_set`. Owned by an event
/// loop and used on its thread.
class name_pool {
public:
  name_pool(name_key key_of, std::size_t bytes_max)
      : key_of_(key_of), bytes_max_(bytes_max) {}

  /// Fails with `resource_exhausted` beyond the limits of one subscription or
  /// of the pool.
  result<name_set_ptr> intern(std::vector<std::string_view> names);

private:
  const name_key key_of_;
  const std::size_t bytes_max_;
  /// Shared with the deleters of the sets, which may outlive the pool.
  const std::shared_ptr<std::size_t> bytes_ = std::make_shared<std::size_t>();
  weak_pool<name_set> sets_;
};

} // namespace muster::xds
