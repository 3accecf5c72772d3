#include "protocols/transport/http/http2_response.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "actors/core/base/ascii.hpp"
#include "protocols/base/http/response_writer.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::http {

namespace {

using shared_text = http2::byte_queue::shared_text;

/// The connection-specific fields, which HTTP/2 forbids (RFC 9113, 8.2.2).
constexpr std::array<std::string_view, 5> of_connections{
    "connection", "keep-alive", "proxy-connection", "transfer-encoding",
    "upgrade"};

/// A handler may echo stored client data, and clients drop responses whose
/// fields have control characters or surrounding whitespace.
void add_field(http2::field_list& head, std::string_view name,
               std::string_view value) {
  const auto is_control = [](char c) {
    return (static_cast<unsigned char>(c) < ' ' && c != '\t') || c == '\x7f';
  };
  auto lower = ascii::lower(name);
  if (std::ranges::find(of_connections, lower) != of_connections.end())
    return;
  if (std::ranges::none_of(value, is_control))
    return head.add(lower, common::trim(value));
  std::string clean(value);
  std::ranges::replace_if(clean, is_control, ' ');
  head.add(lower, common::trim(clean));
}

void add_start(http2::field_list& head, unsigned status,
               std::string_view date) {
  head.expect_many();
  head.add(":status", std::to_string(status));
  head.add("date", date);
}

void add_own_fields(http2::field_list& head, const response& r) {
  if (!r.content_type.empty())
    add_field(head, "content-type", r.content_type);
  for (const auto& [name, value] : r.headers)
    add_field(head, name, value);
}

/// Adds the lines after the status and the date, which `render` writes first.
void add_rendered_fields(http2::field_list& head, std::string_view lines) {
  for (int line = 0; !lines.empty(); ++line) {
    const auto end = std::min(lines.find("\r\n"), lines.size());
    const auto one = lines.substr(0, end);
    lines.remove_prefix(std::min(end + 2, lines.size()));
    if (const auto colon = one.find(':'); line >= 2 && colon != one.npos)
      add_field(head, one.substr(0, colon), one.substr(colon + 1));
  }
}

/// Long bodies are sent without copying.
void add_body(http2::byte_queue& to, response&& r) {
  if (const auto* shared = std::get_if<shared_text>(&r.body))
    to.add(*shared);
  else if (r.body_view().size() < http2::byte_queue::long_size)
    to.add(r.body_view());
  else
    to.add(std::make_shared<const std::string>(
        std::move(std::get<std::string>(r.body))));
}

} // namespace

void send_http2_response(http2::stream& to, response r, std::string_view date,
                         bool head_only) {
  http2::field_list head;
  add_start(head, status_of(r), date);
  std::size_t split = 0;
  std::size_t size = 0;
  if (r.rendered) {
    split = r.rendered->find("\r\n\r\n");
    add_rendered_fields(head, std::string_view(*r.rendered).substr(0, split));
    for (const auto& [name, value] : r.headers)
      add_field(head, name, value);
    split += 4;
    size = r.rendered->size() - split;
  } else {
    add_own_fields(head, r);
    if (may_have_body(r.status)) {
      size = r.body_view().size();
      head.add("content-length", std::to_string(size));
    }
  }
  if (head_only || size == 0)
    return to.respond_only(head);
  to.respond(head);
  if (r.rendered)
    to.body().add(r.rendered, std::string_view(*r.rendered).substr(split));
  else
    add_body(to.body(), std::move(r));
  to.finish();
}

void send_live_head(http2::stream& to, const response& r, std::string_view date,
                    bool head_only) {
  http2::field_list head;
  add_start(head, r.status, date);
  add_own_fields(head, r);
  if (head_only)
    to.respond_only(head);
  else
    to.respond(head);
}

} // namespace muster::http
