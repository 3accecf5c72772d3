#include "protocols/base/http/http_types.hpp"

#include <algorithm>
#include <array>

#include "protocols/base/http/multipart.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::http {

namespace {

const request::field* find_header(const std::vector<request::field>& headers,
                                  std::string_view name) noexcept {
  for (const auto& field : headers)
    if (equal_ignoring_case(field.first, name))
      return &field;
  return nullptr;
}

} // namespace

std::string_view to_string(method m) noexcept {
  static constexpr std::array<std::string_view, method_count> names{
      "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"};
  return names[static_cast<std::size_t>(m)];
}

std::optional<method> parse_method(std::string_view name) noexcept {
  for (std::size_t i = 0; i < method_count; ++i)
    if (to_string(static_cast<method>(i)) == name)
      return static_cast<method>(i);
  return std::nullopt;
}

bool equal_ignoring_case(std::string_view a, std::string_view b) noexcept {
  return a.size() == b.size() && common::same_letters(a, b);
}

std::string_view request::header(std::string_view name) const noexcept {
  const auto* found = find_header(headers, name);
  return found == nullptr ? std::string_view{} : found->second;
}

bool request::has_header(std::string_view name) const noexcept {
  return find_header(headers, name) != nullptr;
}

std::string_view request::path_value(std::string_view name) const noexcept {
  for (const auto& [n, v] : path_values)
    if (n == name)
      return v;
  return {};
}

request::form request::form_kind() const noexcept {
  static constexpr std::string_view urlencoded =
      "application/x-www-form-urlencoded";
  if (body.empty())
    return form::none;
  const auto type = header("Content-Type");
  if (equal_ignoring_case(type.substr(0, urlencoded.size()), urlencoded))
    return form::urlencoded;
  return common::is_multipart(type) ? form::multipart : form::none;
}

result<void> request::check_params() const {
  const auto kind = form_kind();
  if (kind == form::multipart) {
    // Such forms are rare, so parse twice and keep no views as buffers move.
    common::params trial;
    return read_params(trial);
  }
  const auto count =
      common::params::count(query)
      + (kind == form::urlencoded ? common::params::count(body) : 0);
  if (count > common::params::count_max)
    return fail(errc::invalid_argument, "too many parameters");
  return {};
}

result<void> request::read_params(common::params& into) const {
  MUSTER_TRY(into.parse(query));
  switch (form_kind()) {
  case form::urlencoded:
    return into.parse(body);
  case form::multipart:
    return common::parse_multipart(header("Content-Type"), body, into);
  case form::none:
    break;
  }
  return {};
}

const common::params& request::params() const {
  if (!params_parsed_) {
    params_parsed_ = true;
    // A listener that ignores forms has not validated this one.
    if (!read_params(params_))
      params_.clear();
  }
  return params_;
}

std::string_view request::source_ip() const noexcept {
  const auto forwarded = header("X-Forwarded-For");
  if (const auto first = common::trim(forwarded.substr(0, forwarded.find(',')));
      !first.empty())
    return first;
  if (const auto real = common::trim(header("X-Real-IP")); !real.empty())
    return real;
  return peer_ip;
}

void request::reset() noexcept {
  verb = method::get;
  target = path = query = body = peer_ip = forwarded_by = context_path = {};
  headers.clear();
  path_values.clear();
  path_parts.clear();
  raw_path = {};
  has_encoded_slash = false;
  meta = {};
  caller = {};
  changed_resources.clear();
  change_details.clear();
  params_.clear();
  params_parsed_ = false;
}

std::string_view response::body_view() const noexcept {
  if (const auto* own = std::get_if<std::string>(&body))
    return *own;
  const auto& shared = std::get<std::shared_ptr<const std::string>>(body);
  return shared ? std::string_view{*shared} : std::string_view{};
}

response reply(unsigned status, std::string_view content_type,
               std::string body) {
  response r;
  r.status = status;
  r.content_type = content_type;
  r.body = std::move(body);
  return r;
}

response reply(std::shared_ptr<const std::string> rendered) {
  response r;
  r.rendered = std::move(rendered);
  return r;
}

response stream(unsigned status, std::string_view content_type,
                std::function<asio::awaitable<void>(body_writer&)> source) {
  response r;
  r.status = status;
  r.content_type = content_type;
  r.live = std::make_shared<const streamed_response>(
      streamed_response{std::move(source), {}});
  return r;
}

response talk(const request& request,
              std::function<asio::awaitable<void>(websocket&)> with) {
  if (!equal_ignoring_case(request.header("Upgrade"), "websocket")) {
    auto r = reply(426, "text/plain;charset=UTF-8",
                   "this path requires a WebSocket upgrade over HTTP/1.1\n");
    r.headers.emplace_back("Upgrade", "websocket");
    return r;
  }
  response r;
  r.status = 101;
  r.live = std::make_shared<const streamed_response>(
      streamed_response{{}, std::move(with)});
  return r;
}

void client_link::on_gone(std::function<void()> call) {
  call_ = std::move(call);
  if (call_ && !gone_)
    watch_close();
}

void client_link::set_gone() {
  gone_ = true;
  if (auto call = std::exchange(call_, {}))
    call();
}

} // namespace muster::http
