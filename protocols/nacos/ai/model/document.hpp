#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "actors/core/base/result.hpp"
#include "actors/core/naming/view.hpp"
#include "protocols/common/text/json.hpp"

/// What the registries of MCP servers, agents, prompts and skills share. Their
/// entries stay JSON, so that members of newer clients come back as they came.
/// Pure, any thread.
namespace muster::nacos::ai {

using boost::json::array;
using boost::json::object;
using boost::json::value;

/// Of one entry.
inline constexpr std::size_t versions_max = 200;
/// Of all that one change stores.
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
  of_node, ///< `cause` is what the node answered
};

/// Thrown within the registries; their HTTP and gRPC handlers catch it.
struct rejection {
  fault kind;
  error cause;
};
[[noreturn]] void reject(fault kind, std::string text);

struct part_place {
  std::string group;
  std::string data_id;
};

/// In which configs a registry keeps an entry: one index, which lists the
/// versions, and parts. All their names begin with the entry's stem.
struct layout {
  std::string_view index_group;
  std::string_view index_suffix;
  std::string_view name_member; ///< of the index
  std::string_view (*part_group)(std::string_view data_id) = nullptr;
  /// Instead of `part_group`, if parts are not called by their dataIds.
  part_place (*place_of)(std::string_view part) = nullptr;
  /// Of the index, in front of the name; empty: it has none.
  std::string_view tags = {};
  /// Of the services that changes make; empty: they make none.
  std::string_view service_group = {};
};

/// What becomes of an entry, wholly or not at all.
struct change {
  object index = {}; ///< empty: the entry goes
  /// In the order of writing: the content as a text, or null if the part goes.
  object parts = {};
  /// By name: `{address, port, replace}`, or null if the service goes.
  object services = {};
};

/// The instances of a service that count as endpoints.
using host_source =
    std::function<std::vector<naming::instance_ptr>(const service_key&)>;

// -- JSON ---------------------------------------------------------------------

value to_value(const common::json_value& from);
/// Null if that is no JSON.
value parse_value(std::string_view text);
/// Rejects what is no JSON object; `what` names the parameter.
object parse_object(std::string_view text, std::string_view what);

/// These give what is empty if the member is absent or of another type.
std::string text_in(const object& from, std::string_view name);
const object& object_in(const object& from, std::string_view name);
const array& array_in(const object& from, std::string_view name);
const object& object_of(const value& from);
bool flag_in(const object& from, std::string_view name, bool fallback = false);
/// Null counts as absent.
bool has(const object& from, std::string_view name);

/// The member, made so if it is something else.
object& object_at(object& in, std::string_view name);
array& array_at(object& in, std::string_view name);

using member_names = std::initializer_list<std::string_view>;
/// What `from` lacks, `to` loses.
void copy_members(object& to, const object& from, member_names names);
/// One entry of a wrong type would make a whole list unreadable to an SDK.
void check_members(const object& in, boost::json::kind type,
                   member_names names);
/// Lists of objects.
void check_lists(const object& in, member_names names);

// -- names and versions -------------------------------------------------------

/// Of ASCII letters, digits and `signs`.
void check_word(std::string_view what, std::string_view word,
                std::size_t bytes_max, std::string_view signs);
void check_version(std::string_view version);
/// With backticks around it.
std::string ticked(std::string_view name);
/// Whether the name holds the pieces between `*` in their order, in any case.
bool resembles(std::string_view name, std::string_view pattern);

/// In a list of objects with a `version`; null if there is none.
const object* find_version(const array& rows, std::string_view version);
/// Appended if it is new.
object& version_row(array& rows, std::string_view version);
/// A blank one stands for all. Gives those that went.
std::vector<std::string> erase_versions(array& rows, std::string_view version);

/// `2026-01-31T10:00:00Z`
std::string date_text(std::uint64_t unix_ms);

// -- endpoints ----------------------------------------------------------------

/// With the checked `address` and `port` of that object.
naming::instance instance_at(const object& endpoint);
std::string url_of(std::string_view scheme, std::string_view host,
                   std::string_view port, std::string_view path);

} // namespace muster::nacos::ai
