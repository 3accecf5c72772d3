#pragma once

#include <memory>

#include "protocols/apis/nacos/codec/request_rules.hpp"
#include "protocols/frontend/module/change_source.hpp"

namespace muster::nacos {

std::shared_ptr<const frontend::change_source>
make_change_source(const request_rules& rules);

} // namespace muster::nacos
