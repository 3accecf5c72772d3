#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/core/base/text.hpp"
#include "actors/support/accounts/sha256.hpp"
#include "protocols/apis/conflux/operations/views.hpp"
#include "protocols/base/text/words.hpp"

/// Converts request fields to record fields, without I/O. Numbers and booleans
/// may be given as strings. Errors are `invalid_argument` and name the field.
namespace muster::conflux::extract {

using accounts::sha256_hex;

/// Equal for objects with the same fields in any order.
std::string fingerprint(const json::object& all);

/// Rejects unknown fields, so that a typo cannot change what a request does.
/// `known` is a space-delimited list. Fields that name a config or the caller
/// are always allowed.
result<void> check_known_fields(const json::object& all,
                                std::string_view known);
/// The same for a change of an existing config, which can be conditional.
inline result<void> check_change_fields(const json::object& all,
                                        std::string_view known) {
  return check_known_fields(all, std::string(known).append(" if_etag"));
}
inline constexpr std::string_view content_field_names =
    " content content_encoding encoding format description encryption"
    " validate_only if_format ";
inline constexpr std::string_view settings_field_names =
    " schema retention_policy approval_settings ";

/// Returns nullopt unless the number or string is an integer that fits.
template <class Whole>
std::optional<Whole> whole_number(const json::value& from) {
  if (const auto* digits = from.if_string())
    return parse_number<Whole>(common::trim(*digits));
  json::error_code problem;
  const auto out = from.to_number<Whole>(problem);
  return problem ? std::nullopt : std::optional(out);
}

/// Returns "" if the field is absent.
result<std::string> text(const json::object& all, std::string_view name);
/// Returns false if the field is absent.
result<bool> flag(const json::object& all, std::string_view name);
/// Returns 0 if the field is absent.
result<std::uint64_t> number(const json::object& all, std::string_view name);

result<void> check_name(const pb::Name& name, bool is_whole = true);
/// Returns the parts of the name that are present.
result<pb::Name> name_parts(const json::object& all);
/// Builds the query for a config given by `id` or by its full name.
result<pb::Read> config_named(const json::object& all);
result<std::uint64_t> proposal_id(const json::object& all);
/// Sets `from` and `limit`.
result<void> page(const json::object& all, pb::Read& into);
/// Reads `labels` and the fields `label.<name>`.
result<std::vector<pb::Label>> labels(const json::object& all);

struct content {
  /// Has the content, the description, and the format if one was given.
  pb::Version version;
  std::optional<bool> is_sealed;
  std::string kek;
  bool is_only_checked = false;
  /// If set, the request counts as content only if the config has this format.
  std::string if_format;
};
bool has_content(const json::object& all);
result<content> content_of(const json::object& all);

result<pb::Change::Configure> settings(const json::object& all);

/// These do not set the config. A publish of new content has no version yet.
result<pb::Change::Act> rules(const json::object& all);
result<pb::Change::Act> publish(const json::object& all);
result<pb::Change::Act> rollback(const json::object& all);

} // namespace muster::conflux::extract
