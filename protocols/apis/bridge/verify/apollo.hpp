#pragma once

#include <memory>
#include <string>

#include "protocols/apis/bridge/verify/comparison.hpp"

namespace muster::bridge::verify {

std::unique_ptr<survey> apollo_releases(std::string env);

} // namespace muster::bridge::verify
