#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "actors/core/base/result.hpp"
#include "actors/core/naming/view.hpp"

/// Code shared by the registries of MCP servers, agents, prompts and skills.
/// Entries stay JSON, so that members sent by newer clients are preserved.
/// These pure functions can run on any thread.
namespace muster::model::ai {

using boost::json::array;
using boost::json::object;
using boost::json::value;

/// The maximum number of versions of one entry.
inline constexpr std::size_t versions_max = 200;
/// The limit on the total size that one change stores.
inline constexpr std::size_t change_bytes_max = 4U << 20U;

enum class fault : std::uint8_t {
  missing,
  invalid,
  denied,
  conflict,
  not_found,
  no_server,
  no_server_version,
  no_agent,
  no_agent_version,
  of_node, ///< `cause` is the error that the node returned
};

/// Thrown within the registries. `apply` and the request handlers catch it.
struct rejection {
  fault kind;
  error cause;
};
[[noreturn]] void reject(fault kind, std::string text);

struct part_place {
  std::string group;
  std::string data_id;
};

/// Describes the configs in which a registry stores an entry: one index, which
/// lists the versions, and parts. All their names start with the entry's stem.
struct layout {
  std::string_view index_group;
  std::string_view index_suffix;
  std::string_view name_member; ///< the index member with the entry's name
  std::string_view (*part_group)(std::string_view data_id) = nullptr;
  /// Replaces `part_group` if part names are not dataIds.
  part_place (*place_of)(std::string_view part) = nullptr;
  /// The index's config tags, to which the name is appended. Empty for no tags.
  std::string_view tags = {};
  /// The group of the services that changes create. Empty if they create none.
  std::string_view service_group = {};
};

/// An atomic change to an entry.
struct change {
  object index = {}; ///< empty to delete the entry
  /// The parts in write order. A value is the content, or null to delete it.
  object parts = {};
  /// The services by name: `{address, port, replace}`, or null to delete one.
  object services = {};
};

// -- JSON ---------------------------------------------------------------------

/// Returns null if the text is not JSON or is too large. Invalid UTF-8 is
/// repaired. Stored rows depend on the result, so it must never change.
value parse_value(std::string_view text);
/// Returns compact JSON with the members in their order. These bytes are
/// stored, so they must never change. For the same reason, remove a member with
/// `stable_erase`: the order after `erase` depends on the version of Boost.
std::string stored_json(const value& value);
std::string stored_json(const object& members);
/// Rejects anything but a JSON object. Errors name the parameter `subject`.
object parse_object(std::string_view text, std::string_view subject);

/// These return an empty value if the member is absent or has another type.
std::string text_in(const object& from, std::string_view name);
const object& object_in(const object& from, std::string_view name);
const array& array_in(const object& from, std::string_view name);
const object& object_of(const value& from);
bool flag_in(const object& from, std::string_view name, bool fallback = false);
/// Null counts as absent.
bool has(const object& from, std::string_view name);

/// Returns the member, after resetting it if it is absent or has another type.
object& object_at(object& in, std::string_view name);
array& array_at(object& in, std::string_view name);

using member_names = std::initializer_list<std::string_view>;
/// A named member that `from` lacks is removed from `to`.
void copy_members(object& to, const object& from, member_names names);

// -- names and versions -------------------------------------------------------

/// Checks that `word` has only ASCII letters, digits and characters of `signs`.
void check_word(std::string_view subject, std::string_view word,
                std::size_t bytes_max, std::string_view signs);
void check_version(std::string_view version);
/// Returns the name in backticks.
std::string in_backticks(std::string_view name);

/// Returns the object in `rows` with this `version`, or null.
const object* find_version(const array& rows, std::string_view version);
/// For the index of an MCP server or an agent.
bool has_version(const object& index, std::string_view version);
/// Returns the version that is the latest once `removed` is gone.
std::string latest_without(const object& index, std::string_view removed);
/// Returns the version's row, and appends one if there is none.
object& version_row(array& rows, std::string_view version);
/// Returns the erased versions. A blank version erases all of them.
std::vector<std::string> erase_versions(array& rows, std::string_view version);

/// Builds an instance from the object's validated `address` and `port`.
naming::instance instance_at(const object& endpoint);

} // namespace muster::model::ai
