#pragma once

#include <string_view>

#include <boost/asio/awaitable.hpp>

#include "protocols/frontend/routing/route.hpp"

/// The handlers of Muster's own API.
namespace muster::admin {

using boost::asio::awaitable;
using common::context;
using http::response;

awaitable<response> members_list(context& c);
awaitable<response> member_add(context& c);
awaitable<response> member_drain(context& c);
awaitable<response> member_remove(context& c);

/// `{"error":"<code>","message":"…"}`
response error_answer(unsigned status, std::string_view code,
                      std::string_view message);
/// The same, with the status that goes with the code.
response answer_of(const error& why);

} // namespace muster::admin
