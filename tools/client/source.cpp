#include "tools/client/source.hpp"

#include <boost/json/parse.hpp>

namespace muster::sdk {

namespace {

bool is_refusal(long status) {
  return status == 401 || status == 403;
}

} // namespace

std::string source::token(const std::string& endpoint, bool must_renew) {
  if (chosen_.user.empty())
    return chosen_.token_source ? chosen_.token_source() : chosen_.token;
  const std::scoped_lock lock(token_mutex_);
  if (must_renew || token_.empty())
    token_ = log_in(endpoint);
  return token_;
}

std::unique_ptr<transfer> source::send(const std::string& endpoint,
                                       const request& request) {
  const auto attempt = [&](bool must_renew) {
    auto sent = request;
    if (const auto shown = token(endpoint, must_renew); !shown.empty())
      sent.headers.push_back("Authorization: Bearer " + shown);
    auto out = std::make_unique<transfer>(chosen_, endpoint, sent, stop_);
    out->read();
    return out;
  };
  auto first = attempt(false);
  if (is_refusal(first->status()) && !chosen_.user.empty())
    return attempt(true);
  return first;
}

void source::reject(transfer& response) {
  constexpr std::size_t shown_bytes_max = 300;
  response.read_all();
  const auto status = response.status();
  auto reason = field_of(response.body(), "message");
  if (reason.empty() && !response.body().starts_with('<'))
    reason = response.body().substr(0, response.body().find('\n'));
  if (status == 404)
    reason = "is this the port of that API, and is the API enabled?";
  throw error(is_refusal(status) ? error::cause::refused
              : status == 400    ? error::cause::invalid_options
                                 : error::cause::unavailable,
              "HTTP " + std::to_string(status) + ": "
                  + reason.substr(0, shown_bytes_max));
}

std::string source::field_of(const std::string& json, const char* name) {
  boost::system::error_code broken;
  const auto parsed = boost::json::parse(json, broken);
  const auto* found =
      parsed.is_object() ? parsed.get_object().if_contains(name) : nullptr;
  return found != nullptr && found->is_string()
             ? std::string(found->get_string())
             : "";
}

} // namespace muster::sdk
