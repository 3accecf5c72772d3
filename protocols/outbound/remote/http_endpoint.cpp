#include "protocols/outbound/remote/http_endpoint.hpp"

#include <algorithm>

#include "actors/core/base/join.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/async/delay.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/outbound/probing/networks.hpp"

namespace muster::remote {

namespace {

constexpr std::size_t servers_max = 16;
constexpr std::size_t response_bytes_max = std::size_t{256} << 20U;
constexpr std::size_t quoted_bytes_max = 200;

errc code_of_status(unsigned status) {
  if (status == 401 || status == 403)
    return errc::permission_denied;
  if (status == 404)
    return errc::not_found;
  // Nacos and Consul also refuse invalid values with 500.
  return status <= 500 && status != 429 ? errc::invalid_argument
                                        : errc::unavailable;
}

} // namespace

std::string encode_form(const parameters& fields) {
  return join(fields, "&", [](const auto& field) {
    return field.first + '=' + percent_encode(field.second);
  });
}

result<std::unique_ptr<http_endpoint>>
http_endpoint::create(const endpoint_settings& settings, std::string marker,
                      std::stop_token stop, const clock& time) {
  if (settings.urls.empty() || settings.urls.size() > servers_max)
    return fail(errc::invalid_argument, "there must be 1 to 16 URLs");
  auto endpoint = std::make_unique<http_endpoint>();
  endpoint->time_ = &time;
  endpoint->marker_ = std::move(marker);
  endpoint->timeout_max_ = settings.timeout_max;
  auto& options = endpoint->options_;
  options.body_bytes_max = response_bytes_max;
  options.stop = std::move(stop);
  options.addresses.allows = [](const std::string& ip) {
    return probing::may_be_checked({}, ip);
  };
  const bool has_certificates = !settings.ca.empty()
                                || !settings.certificate.empty()
                                || !settings.key.empty();
  if (has_certificates) {
    auto trusted = outbound::trust_store::from_pem(
        settings.ca, settings.certificate, settings.key);
    if (!trusted)
      return fail(errc::invalid_argument, trusted.error().message);
    options.tls.trusted = std::move(*trusted);
  }
  for (const auto& text : settings.urls) {
    auto url = parse_http_url(text);
    // The text may contain a password, so the message does not repeat it.
    if (!url || !url->query.empty())
      return fail(errc::invalid_argument,
                  "each URL must be http[s]://HOST[:PORT][/PATH], "
                  "without credentials or a query");
    if (has_certificates && !url->is_secure)
      return fail(errc::invalid_argument,
                  "certificates need an https URL, not " + text);
    url->path.erase(url->path.find_last_not_of('/') + 1);
    endpoint->servers_.push_back(
        {std::move(*url), outbound::connection_pool(options)});
  }
  return endpoint;
}

void http_endpoint::restrict_to(const std::vector<bool>& usable,
                                std::string reason) {
  restriction_ = std::move(reason);
  for (std::size_t at = 0; at < servers_.size(); ++at)
    servers_[at].is_usable = usable[at];
  if (const auto first = std::ranges::find(usable, true);
      !usable[current_] && first != usable.end())
    current_ = static_cast<std::size_t>(first - usable.begin());
}

async<outbound::response> http_endpoint::send(remote_request request) {
  if (const auto due = pacer_.admit(time_->steady(), request.method == "GET");
      due > time_->steady())
    co_await common::delay_until(due);
  outbound::request sent{.url = {},
                         .method = std::move(request.method),
                         .headers = std::move(request.headers),
                         .body = std::move(request.body),
                         .marker = marker_};
  result<outbound::response> response = fail(errc::unavailable, restriction_);
  const auto timeout = std::min(request.timeout, timeout_max_);
  const auto first = current_;
  for (std::size_t tried = 0; tried < servers_.size(); ++tried) {
    const auto used = (first + tried) % servers_.size();
    if (!servers_[used].is_usable)
      continue;
    sent.url = servers_[used].url;
    sent.url.path += request.path;
    sent.url.query = encode_form(request.query);
    const auto started = time_->steady();
    response = co_await servers_[used].pool.fetch(sent, timeout);
    if (const auto now = time_->steady(); response && !request.blocks)
      pacer_.note_response(now, now - started,
                           response->status == 429 || response->status == 503);
    // A 500 can be about the request or the server. Only another server tells.
    if (!response || (response->status >= 500 && response->status != 501))
      continue;
    if (current_ == first && servers_[used].is_usable)
      current_ = used;
    break;
  }
  co_return response;
}

result<void> check_status(const remote_request& request,
                          const outbound::response& response) {
  if (response.status == 200)
    return {};
  // The rest of a JSON error has a timestamp, which would make each one new.
  const auto body = std::string_view(response.body).substr(0, 4'096);
  std::string detail(common::trim(body).starts_with('<') ? "an HTML page"
                                                         : body);
  if (const auto parsed = common::parse_json(body);
      parsed && !(**parsed)["message"].text().empty())
    detail = std::string((**parsed)["message"].text())
                 .append(" ")
                 .append((**parsed)["data"].text());
  std::ranges::replace_if(
      detail, [](unsigned char c) { return c < ' '; }, ' ');
  return fail(code_of_status(response.status),
              request.method + ' ' + request.path + " returned "
                  + std::to_string(response.status) + ": "
                  + to_utf8(common::trim(detail).substr(0, quoted_bytes_max)));
}

async<void> read_json(const std::string& body, json_reader read) {
  result<void> done;
  const std::function<void()> parse = [&] {
    const auto document =
        common::parse_json(body, {.text_bytes_max = response_bytes_max,
                                  .memory_bytes_max = 4 * response_bytes_max});
    done = document ? read(**document)
                    : fail(errc::data_loss,
                           "the response is not JSON; check the URL");
  };
  MUSTER_CO_TRY(co_await common::offload_if_large(body.size(), parse));
  co_return done;
}

} // namespace muster::remote
