#include "protocols/outbound/remote/nacos_client.hpp"

#include <chrono>
#include <utility>

#include "actors/core/base/text.hpp"
#include "protocols/base/async/delay.hpp"

namespace muster::remote {

namespace {

constexpr nacos_route login_route{"POST", "/v1/auth/login",
                                  "/v3/auth/user/login"};
constexpr nacos_route state_route{"GET", "/v1/console/server/state",
                                  "/v3/admin/core/state"};
/// Each login costs Nacos a password hash.
constexpr milliseconds login_spacing{3'000};
constexpr int busy_retries = 5;
constexpr milliseconds busy_retry_after{400};

} // namespace

async<outbound::response>
nacos_client::send_with_token(remote_request request) {
  // With a token, a login would return that token instead of a new one.
  if (!token_.empty() && !request.path.ends_with("/login"))
    request.headers.emplace_back("Authorization", "Bearer " + token_);
  if (!request.body.empty())
    request.headers.emplace_back(
        "Content-Type", "application/x-www-form-urlencoded;charset=UTF-8");
  auto response = co_await with_.endpoint->send(std::move(request));
  // It may come back as another version, or with another signing key.
  if (!response || response->status == 410)
    is_detected_ = false;
  else if (response->status == 401 || response->status == 403)
    token_valid_until_ = logged_in_at_ + login_spacing;
  co_return response;
}

async<outbound::response> nacos_client::probe(nacos_route route,
                                              remote_request& request) {
  request.method = route.method;
  request.path = route.v3;
  auto response = co_await send_with_token(request);
  if (!response || (response->status != 404 && response->status != 501))
    co_return response;
  request.path = route.v1;
  response = co_await send_with_token(request);
  if (response && response->status == 404)
    co_return fail(errc::failed_precondition, "no Nacos responds at this URL");
  co_return response;
}

async<void> nacos_client::log_in() {
  remote_request request;
  request.body =
      encode_form({{"username", with_.user}, {"password", with_.password}});
  const auto response = co_await probe(login_route, request);
  MUSTER_CO_TRY(response);
  const auto accepted = check_status(request, *response);
  if (!accepted && accepted.error().retriable())
    co_return accepted;
  logged_in_at_ = now();
  token_valid_until_ = now() + login_spacing;
  login_refusal_ =
      error{errc::permission_denied, "cannot log in to Nacos as " + with_.user};
  const auto parsed = common::parse_json(response->body);
  if (!accepted) {
    login_refusal_->message += ": " + accepted.error().message;
  } else if (parsed && !(**parsed)["accessToken"].text().empty()) {
    login_refusal_.reset();
    is_ordinary_user_ = (**parsed)["globalAdmin"].text() == "false";
    token_ = (**parsed)["accessToken"].text();
    token_valid_until_ += std::chrono::seconds(
        parse_number<unsigned>((**parsed)["tokenTtl"].text()).value_or(0) / 2);
  }
  co_return result<void>();
}

bool nacos_client::needs_login() const {
  return !with_.user.empty() && now() >= token_valid_until_;
}

async<void> nacos_client::connect() {
  if (!is_connecting_) {
    is_connecting_ = true;
    last_attempt_ = co_await log_in_and_detect();
    is_connecting_ = false;
  }
  while (is_connecting_ && !endpoint().options().stop.stop_requested())
    co_await common::delay_until(now() + milliseconds{10});
  co_return last_attempt_;
}

async<void> nacos_client::log_in_and_detect() {
  if (needs_login())
    MUSTER_CO_TRY(co_await log_in());
  if (login_refusal_)
    co_return std::unexpected(*login_refusal_);
  if (is_detected_)
    co_return result<void>();
  remote_request request;
  const auto response = co_await probe(state_route, request);
  MUSTER_CO_TRY(response);
  MUSTER_CO_TRY(check_status(request, *response));
  std::string version;
  const json_reader read = [&version](const common::json_value& state) {
    const auto& data = state.find("code") != nullptr ? state["data"] : state;
    version = data["version"].text().substr(0, 64);
    return result<void>();
  };
  MUSTER_CO_TRY(co_await read_json(response->body, read));
  version_ = std::move(version);
  has_v3_ = request.path == state_route.v3;
  is_detected_ = true;
  co_return result<void>();
}

async<outbound::response> nacos_client::send(nacos_route route,
                                             const parameters& fields,
                                             remote_request& request) {
  // A failed login must not look like the refusal of one entry.
  if (auto connected = co_await connect(); !connected)
    co_return fail(errc::unavailable, std::move(connected.error().message));
  request.method = route.method;
  request.path = has_v3_ ? route.v3 : route.v1;
  if (request.method == "POST")
    request.body = encode_form(fields);
  else
    request.query = fields;
  co_return co_await send_with_token(request);
}

async<void> nacos_client::call(nacos_route route, const parameters& fields,
                               const json_reader& read) {
  remote_request request;
  auto response = co_await send(route, fields, request);
  // Nacos runs only a few config searches at once, and refuses the others.
  for (int retry = 0;
       retry < busy_retries && response && response->status == 503; ++retry) {
    co_await common::delay_until(now() + busy_retry_after);
    response = co_await send(route, fields, request);
  }
  MUSTER_CO_TRY(response);
  MUSTER_CO_TRY(check_status(request, *response));
  if (!read)
    co_return result<void>();
  co_return co_await read_json(response->body, read);
}

} // namespace muster::remote
