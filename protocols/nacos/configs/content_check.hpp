#pragma once

#include <optional>
#include <string_view>

#include <boost/asio/awaitable.hpp>

#include "actors/core/base/result.hpp"
#include "protocols/common/formats/syntax.hpp"
#include "protocols/nacos/codec/config_form.hpp"

/// Whether a config's content is what its type says, for HTTP and gRPC alike.
/// What is passed lives until the call has ended.
namespace muster::nacos::configs {

inline constexpr std::string_view nothing_to_check =
    "only json, yaml, xml, toml and properties that are not encrypted can be "
    "validated; name one of them as type";

/// What the content is to be checked as, if at all. Where the request asks for
/// a check, the dataId's ending stands in for a type such as `text`.
std::optional<common::syntax> syntax_to_check(const config_form& form,
                                              const request_rules& rules,
                                              bool is_asked);

/// `common::check_syntax`, of a long content on another thread.
boost::asio::awaitable<result<std::optional<common::syntax_fault>>>
find_fault(common::syntax of, std::string_view content);

/// Before a publish. `invalid_argument` with line and cause, and if a check is
/// asked for that cannot be made.
boost::asio::awaitable<result<void>> check_content(const config_form& form,
                                                   const request_rules& rules,
                                                   bool is_asked);

} // namespace muster::nacos::configs
