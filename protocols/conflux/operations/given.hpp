#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"
#include "protocols/conflux/operations/views.hpp"

/// From what a client gave to what records hold. Pure. Numbers and flags may
/// come as texts; errors are `invalid_argument` and name the member.
namespace muster::conflux::given {

/// Lower-case hex.
std::string sha256_hex(std::string_view bytes);
/// Equal for equal members, in whatever order.
std::string fingerprint(const json::object& all);

/// A misspelt member would else make a request do another thing than it was
/// meant to. `known` has words between blanks; those that name a config, and
/// who asks, are always known.
result<void> check_words(const json::object& all, std::string_view known);
inline constexpr std::string_view content_words =
    " content content_encoding encoding format description encryption"
    " validate_only if_format ";
inline constexpr std::string_view settings_words =
    " schema retention_policy approval_settings ";

/// Empty if it is absent.
result<std::string> text(const json::object& all, std::string_view name);
/// 0 if it is absent.
result<std::uint64_t> number(const json::object& all, std::string_view name);

result<void> check_name(const pb::Name& name, bool is_whole = true);
/// The parts that are there.
result<pb::Name> name_parts(const json::object& all);
/// With its `id`, or its whole `name`.
result<pb::Read> config_named(const json::object& all);
result<std::uint64_t> proposal_id(const json::object& all);
/// Sets `from` and `limit`.
result<void> page(const json::object& all, pb::Read& into);
/// `labels`, and the members `label.<name>`.
result<std::vector<pb::Label>> labels(const json::object& all);

struct content {
  /// With content, description, and the format if one was named.
  pb::Version version;
  std::optional<bool> is_sealed;
  std::string kek;
  bool is_only_checked = false;
  /// It is meant as content only if the config has this format.
  std::string if_format;
};
bool has_content(const json::object& all);
result<content> content_of(const json::object& all);

result<pb::Change::Configure> settings(const json::object& all);

/// Without their config. A publish of new content has no version yet.
result<pb::Change::Act> rules(const json::object& all);
result<pb::Change::Act> publish(const json::object& all);
result<pb::Change::Act> rollback(const json::object& all);

} // namespace muster::conflux::given
