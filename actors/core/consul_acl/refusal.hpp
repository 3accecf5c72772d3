#pragma once

#include <string>
#include <string_view>

#include "actors/core/access/caller.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/consul_acl/resources.hpp"
#include "actors/core/model/consul/builtin.hpp"

/// Permission checks with Consul's error texts.
namespace muster::consul::acl {

/// The token that applies to requests without one.
inline constexpr std::string_view anonymous = model::consul::anonymous_accessor;

/// Fails with `permission_denied` and Consul's text, which names the token by
/// its accessor. The accessor is the caller's name.
result<void> require(const access::caller& caller, access::action action,
                     kind of, std::string_view name = {});

/// Returns that text, for a denial that was determined in another way.
std::string refusal(const access::caller& caller, access::action action,
                    kind of, std::string_view name = {});

/// A permission query, which Consul's web UI sends before it shows a button.
struct question {
  kind of;
  access::action what;
  bool is_for_all_below; ///< for `token_permissions::may_all`
};

/// `requested` is `read` or `write`, and for keys also `list` or
/// `write-prefix`. Unknown words fail with `invalid_argument` and Consul's
/// text.
result<question> read_question(std::string_view resource,
                               std::string_view requested);

} // namespace muster::consul::acl
