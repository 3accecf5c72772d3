#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "actors/core/naming/view.hpp"

namespace muster::nacos::remote {

/// Appends the start of `serviceInfo`, which differs between connections.
void append_service_head(std::string& to, std::uint64_t stamp);

/// The rest of `serviceInfo`, with disabled instances left out.
/// The usual form (no filter, not only healthy ones) is made once per view and
/// shared by all who ask and all pushes. Any thread.
std::shared_ptr<const std::string>
service_body(const naming::service_view& view, std::string_view clusters,
             bool healthy_only = false);

} // namespace muster::nacos::remote
