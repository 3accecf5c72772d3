#include "actors/node/settings/modules.hpp"

#include <algorithm>

namespace muster {

std::vector<const frontend::module_spec*> enabled_modules(const settings& s) {
  std::vector<const frontend::module_spec*> enabled;
  for (const auto* spec : module_specs())
    if (spec->is_enabled(s))
      enabled.push_back(spec);
  return enabled;
}

bool is_on_main_port(const frontend::module_spec& spec, const settings& s) {
  return spec.is_enabled(s) && spec.on_main_port != nullptr
         && s.is_on_main_port(spec.on_main_port(s), s.shared_address());
}

bool settings::has_shared_grpc() const {
  return std::ranges::any_of(enabled_modules(*this),
                             &frontend::module_spec::has_grpc);
}

bool settings::has_shared_http() const {
  return !enabled_modules(*this).empty();
}

} // namespace muster
