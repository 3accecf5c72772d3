#pragma once

#include <string_view>

namespace muster::model::bridged {

/// Returns the group whose entry in a bridge's shared groups decides for this
/// one. Dubbo publishes metadata in groups that are named by an MD5.
constexpr std::string_view deciding_group(std::string_view group) {
  const bool is_md5 =
      group.size() == 32
      && group.find_first_not_of("0123456789abcdef") == std::string_view::npos;
  return is_md5 ? "dubbo" : group;
}

} // namespace muster::model::bridged
