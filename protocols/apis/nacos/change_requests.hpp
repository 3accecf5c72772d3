#pragma once

#include <memory>

#include "protocols/apis/nacos/codec/request_rules.hpp"
#include "protocols/frontend/module/change_source.hpp"

namespace muster::nacos {

struct http_parts;

/// `parts` are used only by requests, so they can be filled later.
std::shared_ptr<const frontend::change_source>
make_change_source(const request_rules& rules,
                   std::shared_ptr<const http_parts> parts);

} // namespace muster::nacos
