#pragma once

#include <memory>

#include "protocols/conflux/http/answers.hpp"

namespace muster::conflux {

/// `/_config/webhooks`. `shared` is null where routes are only listed.
common::product webhook_product(std::shared_ptr<const door> shared);

/// For rows whose callers show an account or a webhook's signature.
inline constexpr common::permission account_or_signature{
    .where = common::scope::accounts,
    .what = common::action::none,
    .strict = common::strict_rule::unchanged};
awaitable<http::response> serve_approve(common::context& request);
awaitable<http::response> serve_reject(common::context& request);

} // namespace muster::conflux
