#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"
#include "actors/node/settings/source.hpp"
#include "protocols/frontend/module/foreign_protection.hpp"

/// Translates the settings of other servers that Muster replaces
/// (`frontend::foreign_format`). They cannot be plain aliases, because names
/// such as `server.port` mean something else in a Nacos file.
namespace muster::source {

/// Rewrites the entries of such a product's settings file, and adds
/// entries for its variables and `RUST_LOG`. In other files, it renames only
/// the aliases that `frontend::foreign_key` allows everywhere.
///
/// The first `file_entries` of `all` come from `out.file`; the count is
/// updated. Placeholders must already be expanded. Settings without a
/// counterpart are reported in `out.warnings` and returned, weakest first, so
/// that `find_missing_protections` can judge them. Invalid ones fail.
result<entries> translate_foreign(entries& all, std::size_t& file_entries,
                                  const process_environment& variables,
                                  loaded_settings& out);

} // namespace muster::source

namespace muster {

/// Generated together with `module_specs`.
std::span<const frontend::protections::module_rules> module_protections();

/// Whether a module names this variable among its protections.
bool is_protection_variable(std::string_view variable);

struct missing_protection {
  source::entry asked_by;
  std::string message;
};

/// Finds the settings of replaced products that ask for a protection which the
/// node would not have. It must not start with them. `all` is weakest first.
std::vector<missing_protection>
find_missing_protections(std::span<const source::entry> all,
                         const settings& loaded);

} // namespace muster
