#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/node/settings/settings.hpp"
#include "actors/support/settings/row.hpp"

/// The table of known settings, and how a written name finds its row.
///
/// Sources of names, defaults and meanings: Nacos' and Batata's settings; the
/// order of prefixes and the flattening are Muster's own rule.
namespace muster::keys {

/// All rows, including those of the modules. Static, any thread.
std::span<const row> table();

/// A name in the form in which names are compared: without a leading `muster`,
/// `batata` or `nacos`, in lower case, without separators.
/// `NACOS_SERVER_CONTEXT_PATH` and `server.contextPath` are both
/// "servercontextpath".
std::string flatten(std::string_view name);

/// The row of a name as written somewhere, or null. An exact row wins over a
/// family, a longer family over a shorter one.
const row* find(std::string_view name);

/// Whether `find` knows the name only as a member of a family.
bool is_in_family(std::string_view name);

/// The usual name of a row, without a product's prefix.
std::string_view first_name(const row& key);

/// The name of a row to show to people: `muster.` and its first name.
std::string display_name(const row& key);

/// Whether the row exists once for each login provider. Its names then have the
/// level `NAME`, and its setter writes to an `oidc_settings`.
bool is_per_provider(const row& key);

/// The login provider that a written name belongs to, in lower case, or "".
std::string provider_in(std::string_view name);

/// Like `display_name`, but with the provider of `written` in place of `NAME`.
std::string given_name(const row& key, std::string_view written);

/// `known NAME` for each name that is read, `setting NAME` for each that is
/// obeyed, and `setting NAME=VALUE` for each value of a choice; one a line.
std::string listing();

/// What is wrong with `value`, or nullopt after it was put into `into`. The
/// text names what would be right, never the value itself.
std::optional<std::string> assign(const row& key, std::string_view value,
                                  settings& into);

/// Like `assign`, for a row that was found by the name `written`.
std::optional<std::string> assign_written(const row& key,
                                          std::string_view written,
                                          std::string_view value,
                                          settings& into);

/// Whether two texts mean the same for this row, such as `true` and `Yes`.
bool same_value(const row& key, std::string_view one, std::string_view other);

/// `row::missing` of all settings of a database.
inline constexpr std::string_view no_database =
    "no SQL database is used unless db.url has the form "
    "postgresql://HOST/DATABASE, or mysql://HOST/DATABASE with "
    "db.mysql.enabled=true; all data is stored in data.dir";

} // namespace muster::keys
