#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "protocols/apis/consul/v1/base/call.hpp"
#include "protocols/base/text/json_out.hpp"

/// Helpers for Consul's key-value API: limits, permissions and listings.
namespace muster::consul::v1 {

inline constexpr std::size_t value_bytes_max = 512U << 10U;

/// Rejects a larger body with 413. `setting` is Consul's name for the limit.
void limit_body(const call& c, std::string_view setting);

void write_key(common::json_out& out, std::string_view name,
               const pb::KvRecord& record);

/// Whether the key, or all keys with this prefix, are configs.
bool is_config(const call& c, std::string_view key);
/// Whether the settings allow configs to be read and written as keys.
bool serves_configs(const api_context& at);
/// Whether plain keys exist under the config prefix. They hide all configs.
bool has_keys_below_config_prefix(const call& c);
/// Refuses to create the first plain key below the config prefix.
void refuse_reserved_key(const call& c, std::string_view key, unsigned status);

/// Rejects the request unless the token can delete all keys with this prefix.
void require_tree(const call& c, std::string_view prefix);

/// Builds the response to a GET of keys in the format that the parameters
/// select. The handler owns it and uses it on one thread.
class key_listing {
public:
  explicit key_listing(const call& c);
  key_listing(const key_listing&) = delete;

  bool is_of_prefix() const noexcept { return is_of_prefix_; }
  bool has_values() const noexcept { return !names_only_; }

  /// Call this in name order. Returns the folder that represents the key, if
  /// any. Other keys in that folder can be skipped.
  std::string_view add(std::string_view name, const pb::KvRecord& record);
  reply finish(std::uint64_t index);

private:
  const call& asked_;
  const bool names_only_, is_of_prefix_, is_raw_;
  const std::string_view separator_;
  std::string body_, last_;
  common::json_out out_{body_};
  bool is_empty_ = true;
};

} // namespace muster::consul::v1
