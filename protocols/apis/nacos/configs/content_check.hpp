#pragma once

#include <optional>
#include <string_view>

#include <boost/asio/awaitable.hpp>

#include "actors/core/base/result.hpp"
#include "protocols/apis/nacos/codec/config_form.hpp"
#include "protocols/base/formats/syntax.hpp"

/// Checks a config's content against its type, for HTTP and gRPC. Arguments
/// must stay valid until the call ends.
namespace muster::nacos::configs {

inline constexpr std::string_view nothing_to_check =
    "only json, yaml, xml, toml and properties that are not encrypted can be "
    "validated; name one of them as type";

/// Returns the syntax to check, if any. If the request asks for a check, the
/// dataId's extension replaces a type without a syntax, such as `text`.
std::optional<common::syntax> syntax_to_check(const config_form& form,
                                              const request_rules& rules,
                                              bool is_asked);

/// Runs `common::check_syntax`, on the worker pool if the content is long.
boost::asio::awaitable<result<std::optional<common::syntax_fault>>>
find_fault(common::syntax of, std::string_view content);

/// Checks content before a publish. Fails with `invalid_argument` for a syntax
/// error, giving line and cause, and for a requested check that is impossible.
boost::asio::awaitable<result<void>> check_content(const config_form& form,
                                                   const request_rules& rules,
                                                   bool is_asked);

} // namespace muster::nacos::configs
