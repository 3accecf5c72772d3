#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "protocols/common/text/json_out.hpp"
#include "protocols/consul/v1/base/call.hpp"

namespace muster::consul::v1 {

inline constexpr std::size_t value_bytes_max = 512U << 10U;

/// 413 for a body above that; `setting` is what Consul calls the limit.
void limit_body(const call& c, std::string_view setting);

void write_key(common::json_out& out, std::string_view name,
               const pb::KvRecord& record);

/// Whether that key, or all that begin so, stand for configs.
bool is_config(const call& c, std::string_view key);
/// Whether the settings allow configs to be read and written as keys.
bool serves_configs(const door& at);
/// Whether plain keys below the config prefix exist. They hide all configs.
bool has_keys_below_config_prefix(const call& c);
/// Refuses to create the first plain key below the config prefix.
void refuse_reserved_key(const call& c, std::string_view key, unsigned status);

/// Refuses unless the token may delete all that begins so.
void require_tree(const call& c, std::string_view prefix);

/// The answer to a GET of keys, in the form that its parameters ask for.
class key_listing {
public:
  explicit key_listing(const call& c);
  key_listing(const key_listing&) = delete;

  bool is_of_prefix() const noexcept { return is_of_prefix_; }
  bool has_values() const noexcept { return !names_only_; }

  /// In the order of their names. Gives the folder that stands for the key, if
  /// one does: others in it add nothing.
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
