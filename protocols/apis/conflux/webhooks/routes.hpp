#pragma once

#include <memory>

#include "protocols/apis/conflux/http/responses.hpp"

namespace muster::conflux {

/// The `/_config/webhooks` routes, which manage the webhooks for approving
/// config releases. `shared` is null if the routes are only listed.
common::product webhook_product(std::shared_ptr<const api_context> shared);

/// For routes that accept either an account or a webhook signature.
inline constexpr common::permission account_or_signature{
    .where = common::scope::accounts,
    .what = common::action::none,
    .strict = common::strict_rule::unchanged,
    .checked_in_handler = true};
awaitable<http::response> serve_approve(common::context& request);
awaitable<http::response> serve_reject(common::context& request);

} // namespace muster::conflux
