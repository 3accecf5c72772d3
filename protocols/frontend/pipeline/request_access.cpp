#include "protocols/frontend/pipeline/request_access.hpp"

#include <chrono>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/api/readiness.hpp"
#include "protocols/base/http/response_writer.hpp"
#include "protocols/frontend/pipeline/unchecked.hpp"

namespace muster::pipeline {

common::shown_credentials http_view::credentials() const {
  auto shown = owner_.read_credentials(request_);
  if (!server_header_.empty())
    shown.server = request_.header(server_header_);
  return shown;
}

std::vector<std::string> http_view::resources() const {
  const auto name = owner_.name_resources;
  return name != nullptr ? name(row_, request_) : std::vector<std::string>{};
}

common::refusal refusal_of(denial denied, const common::route& row,
                           const api::node& node) {
  using kind = common::refusal_kind;
  const bool is_unknown = denied.why.code == errc::unauthenticated;
  common::refusal out{kind::busy, std::move(denied.why.message), &row, {}};
  switch (denied.by) {
  case denial::cause::closed:
    out.is_closed = true;
    if (node.state() == api::node_state::serving)
      break;
    out.detail =
        node.state() == api::node_state::impaired
            ? "this node cannot write to storage; retry on another node"
            : "server is STARTING now, please try again later!";
    if (node.state() == api::node_state::lagging)
      out.detail = api::lagging_refusal;
    if (auto excluded = api::exclusion_reason(node); !excluded.empty())
      out.detail = std::move(excluded);
    break;
  case denial::cause::rate_limit:
    out.kind = kind::over_limit;
    out.retry_after = std::chrono::ceil<std::chrono::seconds>(denied.wait);
    break;
  case denial::cause::credentials:
    out.kind = is_unknown ? kind::unauthenticated : kind::busy;
    break;
  case denial::cause::anonymous:
    out.kind = kind::unauthenticated;
    if (node.accounts())
      out.detail = common::authenticator::unknown_user;
    break;
  case denial::cause::permission:
    out.kind = is_unknown ? kind::unauthenticated : kind::forbidden;
    break;
  }
  return out;
}

request_access::request_access(chain by, const common::route& row,
                               const common::product& owner,
                               const http::request& request,
                               const common::admitted& caller,
                               http::client_link& client, milliseconds interval)
    : chain_(by), view_(row, owner, request), who_(caller), client_(client),
      interval_(interval),
      is_held_(row.long_poll
               && (by.guards(row.needs) || by.can_wait_elsewhere(row.needs))) {
  if (!is_held_)
    return;
  gone_ = client.gone();
  monitor()->start([this](const denial& why) {
    denied_ = why;
    set_gone();
  });
  // Clients stay with one node until it returns an error.
  if (chain_.can_wait_elsewhere(row.needs))
    monitor_->on_interval([this] {
      if (denied_)
        return;
      denied_ = chain_.check_waiting();
      if (denied_)
        set_gone();
    });
}

request_access::~request_access() {
  if (monitor_)
    monitor_->stop();
  if (is_held_)
    client_.on_gone({});
}

void request_access::watch_close() {
  if (client_.gone())
    set_gone();
  else
    client_.on_gone([this] { set_gone(); });
}

const std::shared_ptr<access_monitor>& request_access::monitor() {
  if (!monitor_)
    monitor_ = std::make_shared<access_monitor>(chain_, view_, who_, interval_);
  return monitor_;
}

boost::asio::awaitable<http::response>
request_access::call(common::context& with) {
  if (with.row->needs.where == common::scope::product
      && view_.owner().authenticate != nullptr)
    return authenticate_and_call(with);
  return with.row->call(with);
}

boost::asio::awaitable<http::response>
request_access::authenticate_and_call(common::context& with) {
  auto found = co_await view_.owner().authenticate(with);
  if (found.rejection)
    co_return std::move(*found.rejection);
  if (found.is_account)
    denied_ = chain_.limit_caller(view_, with.request.caller);
  if (denied_)
    co_return http::response{};
  principal_ = std::move(found.principal);
  auto made = co_await with.row->call(with);
  co_return made;
}

std::optional<common::refusal>
request_access::refusal(const common::context& with,
                        const http::response& made) const {
  constexpr unsigned first_error = 400;
  const auto& row = *with.row;
  if (denied_)
    return refusal_of(*denied_, view_.row(), with.node);
  // The change that ended the wait may be newer than a revocation.
  if (is_held_ && view_.row().needs.what == common::action::read)
    if (const auto& revoked = monitor_->check())
      return refusal_of(*revoked, view_.row(), with.node);
  if (!row.needs.checked_in_handler || is_checked
      || http::status_of(made) >= first_error)
    return std::nullopt;
  auto why = report_unchecked(
      std::string(to_string(row.verb)).append(" ").append(row.pattern));
  return common::refusal{
      common::refusal_kind::failed, std::move(why.message), &view_.row(), {}};
}

error report_unchecked(std::string_view handler) {
  spdlog::error("the handler of {} did not check the caller's permission; "
                "please report this bug",
                handler);
  return {errc::internal, "the request failed"};
}

} // namespace muster::pipeline
