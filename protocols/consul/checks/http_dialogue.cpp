#include <algorithm>
#include <charconv>
#include <limits>
#include <utility>

#include <boost/beast/http/buffer_body.hpp>
#include <boost/beast/http/parser.hpp>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/outbound_header.hpp"
#include "actors/core/base/percent.hpp"
#include "protocols/common/text/words.hpp"
#include "protocols/consul/checks/dialogue.hpp"

namespace muster::consul::checks {

namespace {

namespace http = boost::beast::http;
using common::same_letters;

constexpr std::uint32_t head_bytes_max = 32U << 10;

bool has_control(std::string_view text) {
  return std::ranges::any_of(text, [](unsigned char c) {
    return (c < ' ' && c != '\t') || c == 0x7F;
  });
}

/// RFC 9110, 5.6.2.
bool is_token(std::string_view text) {
  return !text.empty() && text.find_first_of("\"(),/:;<=>?@[\\]{}") == text.npos
         && std::ranges::all_of(
             text, [](unsigned char c) { return c > ' ' && c < 0x7F; });
}

std::string percent_decoded(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    unsigned char byte = 0;
    const bool is_coded =
        text.size() >= 3 && text[0] == '%'
        && std::from_chars(&text[1], text.data() + 3, byte, 16).ptr
               == text.data() + 3;
    out += is_coded ? static_cast<char>(byte) : text[0];
    text.remove_prefix(is_coded ? 3 : 1);
  }
  return out;
}

struct url {
  bool uses_tls = false;
  std::string credentials; ///< user:password
  std::string authority;
  std::string path;  ///< with the query, as it is sent
  std::string shown; ///< without the credentials
};

std::optional<url> parse_url(std::string_view text) {
  const auto scheme = text.substr(0, text.find("://"));
  url out;
  out.uses_tls = same_letters(scheme, "https");
  if (scheme == text || has_control(text)
      || !(out.uses_tls || same_letters(scheme, "http")))
    return std::nullopt;
  text.remove_prefix(scheme.size() + 3);
  auto authority = text.substr(0, text.find_first_of("/?#"));
  text.remove_prefix(authority.size());
  if (const auto at = authority.rfind('@'); at != authority.npos) {
    out.credentials = percent_decoded(authority.substr(0, at));
    if (!out.credentials.contains(':'))
      out.credentials += ':';
    authority.remove_prefix(at + 1);
  }
  out.authority.append(authority.starts_with(':') ? "localhost" : "")
      .append(authority);
  out.shown.append(scheme).append("://").append(authority).append(text);
  if (!text.starts_with('/'))
    out.path += '/';
  for (const char c : text.substr(0, text.find('#')))
    if (c > ' ' && c < 0x7F)
      out.path += c;
    else
      out.path += percent_encode({&c, 1});
  return out;
}

std::string request_of(const pb::Probe& probe, const std::string& method,
                       const url& to) {
  auto out = method + ' ' + to.path + " HTTP/1.1\r\n";
  const auto add = [&](std::string_view name, std::string_view value) {
    out.append(name).append(": ").append(value).append("\r\n");
  };
  const auto add_usual = [&](std::string_view name, std::string_view value) {
    if (std::none_of(
            probe.headers().begin(), probe.headers().end(),
            [&](const auto& one) { return same_letters(one.name(), name); }))
      add(name, value);
  };
  add(outbound_header, "check");
  add_usual("Host", to.authority);
  add_usual("User-Agent", user_agent);
  add_usual("Accept", "text/plain, text/*, */*");
  if (!to.credentials.empty())
    add_usual("Authorization",
              "Basic " + encode(base64::plain, to.credentials));
  // With these a body could pass for a second request.
  for (const auto& one : probe.headers())
    if (!same_letters(one.name(), "Content-Length")
        && !same_letters(one.name(), "Transfer-Encoding")
        && !same_letters(one.name(), "Connection"))
      add(one.name(), one.value());
  if (!probe.body().empty() || (method != "GET" && method != "HEAD"))
    add("Content-Length", std::to_string(probe.body().size()));
  add("Connection", "close");
  return out + "\r\n" + probe.body();
}

class http_dialogue final : public dialogue {
public:
  http_dialogue(const pb::Probe& probe, const std::string& method,
                const url& to)
      : method_(method), url_(to.shown), unsent_(request_of(probe, method, to)),
        body_(words_max(probe), '\0') {
    expect_answer();
  }

  std::string say() override { return std::exchange(unsent_, {}); }

  std::optional<finding> hear(std::string_view bytes) override {
    unread_ += bytes;
    while (!unread_.empty()) {
      boost::beast::error_code ec;
      unread_.erase(0, parser_->put(boost::asio::buffer(unread_), ec));
      if (ec == http::error::need_more)
        break;
      if (ec)
        return broken("malformed HTTP response: " + ec.message());
      if (parser_->is_done() && parser_->get().result_int() / 100 == 1)
        expect_answer();
      else if (parser_->is_done() || parser_->get().body().size == 0)
        return verdict();
    }
    return std::nullopt;
  }

  /// The status decides, whatever becomes of the body.
  finding broken(const std::string& why) override {
    if (parser_->is_header_done())
      return verdict();
    auto verb = method_;
    std::transform(verb.begin() + 1, verb.end(), verb.begin() + 1,
                   common::to_lower);
    return {critical, verb + " \"" + url_ + "\": " + why};
  }

private:
  void expect_answer() {
    parser_.emplace();
    parser_->header_limit(head_bytes_max);
    parser_->body_limit(std::numeric_limits<std::uint64_t>::max());
    parser_->skip(method_ == "HEAD");
    parser_->get().body().data = body_.data();
    parser_->get().body().size = body_.size();
  }

  finding verdict() const {
    const auto& answer = parser_->get();
    const auto code = answer.result_int();
    const auto otherwise =
        answer.result() == http::status::too_many_requests ? warning : critical;
    return {code / 100 == 2 ? passing : otherwise,
            "HTTP " + method_ + ' ' + url_ + ": " + std::to_string(code) + ' '
                + std::string(answer.reason()) + " Output: "
                + body_.substr(0, body_.size() - answer.body().size)};
  }

  std::string method_;
  std::string url_;
  std::string unsent_;
  std::string unread_;
  std::string body_;
  std::optional<http::response_parser<http::buffer_body>> parser_;
};

} // namespace

result<plan> http_plan(const pb::Probe& probe) {
  const auto target = parse_url(probe.target());
  const std::uint16_t usual_port = target && target->uses_tls ? 443 : 80;
  const auto to =
      target ? parse_host_port(target->authority, usual_port) : std::nullopt;
  if (!to)
    return fail(errc::invalid_argument, "the target is no http or https URL");
  const std::string method = probe.method().empty() ? "GET" : probe.method();
  if (!is_token(method))
    return fail(errc::invalid_argument, "invalid method");
  for (const auto& one : probe.headers())
    if (!is_token(one.name()) || has_control(one.value()))
      return fail(errc::invalid_argument, "invalid header field");
  return plan{.to = *to,
              .uses_tls = target->uses_tls,
              .talk = std::make_unique<http_dialogue>(probe, method, *target)};
}

} // namespace muster::consul::checks
