#pragma once

#include <optional>
#include <string_view>

#include <boost/asio/awaitable.hpp>

#include "actors/core/base/result.hpp"
#include "muster/config_admin.pb.h"
#include "protocols/apis/nacos/codec/config_form.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/frontend/store/node_calls.hpp"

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

/// Checks content before a publish. Fails with `invalid_argument` for a syntax
/// error, giving line and cause, and for a requested check that is impossible.
/// With the format check enabled, the stored type applies to a publish without
/// a type, and to a gray version. `has_gray_rule` marks one that the form does
/// not.
boost::asio::awaitable<result<void>> check_content(common::call_scope by,
                                                   const config_form& form,
                                                   const request_rules& rules,
                                                   bool is_asked,
                                                   bool has_gray_rule = false);

/// With the format check enabled, checks the content that an aggregated config
/// would have after the change.
boost::asio::awaitable<result<void>>
check_parts(common::call_scope by, key_view key,
            const pb::ConfigChange::Part& change, const request_rules& rules);

/// Fails if the config's policy would refuse the publish. It writes nothing.
boost::asio::awaitable<result<void>> check_policy(common::call_scope by,
                                                  const config_form& form);

} // namespace muster::nacos::configs
