#pragma once

#include <memory>
#include <string>

#include "actors/support/settings/row_kinds.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// A sample key service, whose keys are the files of a directory.
namespace muster::sample_keys {

struct api_settings {
  bool enabled = false;
  std::string directory = "/etc/muster/sample-keys";
};

inline constexpr keys::row setting_rows[] = {
    keys::kinds::flag<&api_settings::enabled>("sample-keys.enabled"),
    keys::kinds::file<&api_settings::directory>("sample-keys.directory")};

inline constexpr frontend::module_spec module_spec{
    .name = "sample-keys",
    .title = "Sample keys",
    .port = nullptr,
    .settings = setting_rows,
    .is_enabled = &keys::value_of<&api_settings::enabled>};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::sample_keys
