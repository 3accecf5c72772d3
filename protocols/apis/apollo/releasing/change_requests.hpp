#pragma once

#include <memory>
#include <string>
#include <vector>

#include "protocols/frontend/module/change_source.hpp"

namespace muster::apollo {

std::shared_ptr<const frontend::change_source>
make_change_source(std::vector<std::string> envs);

} // namespace muster::apollo
