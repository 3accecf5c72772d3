// The list of the APIs that store configs.
#include <array>

#include "actors/core/model/apollo/adapter.hpp"
#include "actors/core/model/changes/config_api.hpp"
#include "actors/core/model/config/adapter.hpp"
#include "actors/core/model/conflux/adapter.hpp"

namespace muster::model::changes {

std::span<const config_api* const> config_apis() {
  static const std::array all{&nacos_adapter(), &apollo::adapter(),
                              &releases::adapter()};
  return all;
}

} // namespace muster::model::changes
