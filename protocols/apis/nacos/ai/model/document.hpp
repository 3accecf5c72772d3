#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/ai/document.hpp"
#include "protocols/base/text/json.hpp"

/// JSON validation and rendering helpers for Nacos' registries of MCP servers,
/// AI agents, prompts and skills. Pure, any thread.
namespace muster::nacos::ai {

using model::ai::array;
using model::ai::array_at;
using model::ai::array_in;
using model::ai::change;
using model::ai::change_bytes_max;
using model::ai::check_version;
using model::ai::check_word;
using model::ai::copy_members;
using model::ai::fault;
using model::ai::find_version;
using model::ai::flag_in;
using model::ai::has;
using model::ai::has_version;
using model::ai::in_backticks;
using model::ai::instance_at;
using model::ai::layout;
using model::ai::member_names;
using model::ai::object;
using model::ai::object_at;
using model::ai::object_in;
using model::ai::object_of;
using model::ai::parse_object;
using model::ai::parse_value;
using model::ai::reject;
using model::ai::rejection;
using model::ai::text_in;
using model::ai::value;
using model::ai::versions_max;

/// Returns the instances of a service that count as endpoints.
using host_source =
    std::function<std::vector<naming::instance_ptr>(const service_key&)>;

value to_value(const common::json_value& from);

/// Rejects members of another type, because one such entry would keep an SDK
/// from parsing a whole list.
void check_members(const object& in, boost::json::kind type,
                   member_names names);
/// Checks that the named members are arrays of objects.
void check_lists(const object& in, member_names names);

/// Whether the name contains the `*`-separated pieces of the pattern in order,
/// ignoring case.
bool matches_name_pattern(std::string_view name, std::string_view pattern);

std::string url_of(std::string_view scheme, std::string_view host,
                   std::string_view port, std::string_view path);

} // namespace muster::nacos::ai
