#include "protocols/frontend/http/access_pattern.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <unistd.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/support/trace/propagation.hpp"
#include "protocols/base/http/loggable_path.hpp"
#include "protocols/base/http/response_writer.hpp"
#include "protocols/base/text/digest.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::http {

namespace {

constexpr std::string_view hidden = "***";
constexpr std::string_view plain_letters = "abBDhHIlLmpqrstTuUvx";
/// The limit on each text from a client.
constexpr std::size_t text_bytes_max = 2048;

std::string_view spelled_out(std::string_view pattern) {
  if (pattern == "common")
    return R"(%h %l %u %t "%r" %s %b)";
  if (pattern == "combined")
    return R"(%h %l %u %t "%r" %s %b "%{Referer}i" "%{User-Agent}i")";
  return pattern;
}

bool sounds_secret(std::string_view spelled) {
  static constexpr std::array<std::string_view, 8> words{
      "auth",     "cookie", "identity",  "key",
      "password", "secret", "signature", "token"};
  const auto name = ascii::lower(spelled);
  return std::ranges::any_of(
      words, [&name](std::string_view word) { return name.contains(word); });
}

void append_escaped(std::string& out, std::string_view text) {
  for (const char c : text.substr(0, text_bytes_max)) {
    const auto byte = static_cast<std::uint8_t>(c);
    if (byte < ' ' || byte > '~') {
      out += "\\x";
      common::append_hex(out, &byte, 1);
      continue;
    }
    if (c == '"' || c == '\\')
      out += '\\';
    out += c;
  }
}

/// Hides the text after the first of `marks`, as it may have parameters.
void append_up_to(std::string& out, std::string_view text,
                  std::string_view marks) {
  const auto at = text.find_first_of(marks);
  append_escaped(out, text.substr(0, at));
  if (at != text.npos)
    out.append(1, text[at]).append(hidden);
}

void append_path(std::string& out, const request& asked) {
  // Percent-encoding can keep the raw path from showing where a secret begins.
  if (asked.path != asked.raw_path
      && common::secret_offset(asked.path)
             != common::secret_offset(asked.raw_path))
    out.append("/").append(hidden);
  else
    append_escaped(out, common::loggable_path(asked.raw_path));
}

/// Appends a time like `[06/Nov/1994:08:49:37 +0000]`.
void append_time(std::string& out, wall_time at) {
  const auto date = http_date(at); // Sun, 06 Nov 1994 08:49:37 GMT
  out.append("[").append(date, 5, 2).append("/").append(date, 8, 3);
  out.append("/").append(date, 12, 4).append(":").append(date, 17, 8);
  out += " +0000]";
}

void append_duration(std::string& out, std::chrono::nanoseconds took,
                     std::string_view unit) {
  const auto us = took.count() / 1000;
  const auto ms = us / 1000;
  out += std::to_string(unit == "us" ? us : unit == "ms" ? ms : ms / 1000);
  if (unit.empty())
    out.append(".").append(std::to_string(1000 + ms % 1000), 1);
}

std::string_view rendered_head(const response& r) {
  const std::string_view all = *r.rendered;
  return all.substr(0, all.find("\r\n\r\n") + 4);
}

void append_size(std::string& out, const access_entry& entry, bool also_zero) {
  const auto& r = entry.answer;
  auto bytes = r.rendered ? r.rendered->size() - rendered_head(r).size()
                          : r.body_view().size();
  if (entry.asked.verb == method::head)
    bytes = 0;
  if (bytes != 0 || also_zero)
    out += std::to_string(bytes);
}

std::string_view header_of(const response& r, std::string_view name) {
  for (const auto& [key, value] : r.headers)
    if (equal_ignoring_case(key, name))
      return value;
  if (!r.rendered)
    return equal_ignoring_case(name, "Content-Type") ? r.content_type
                                                     : std::string_view{};
  for (auto rest = rendered_head(r); !rest.empty();) {
    const auto line = rest.substr(0, rest.find('\n') + 1);
    rest.remove_prefix(line.size());
    const auto colon = line.find(':');
    if (equal_ignoring_case(line.substr(0, colon), name))
      return common::trim(line.substr(colon + 1));
  }
  return {};
}

void append_protocol(std::string& out, const request& asked) {
  out.append("HTTP/").append(asked.version == "2" ? "2.0" : asked.version);
}

/// Returns a field that is a single text or number.
std::string simple_field(char letter, const access_entry& entry) {
  const auto& asked = entry.asked;
  switch (letter) {
  case 'a':
  case 'h':
    return std::string(asked.peer_ip);
  case 'I':
    return std::to_string(::gettid());
  case 'L':
    return std::string(entry.id);
  case 'm':
    return std::string(asked.raw_path.empty() ? "" : to_string(asked.verb));
  case 'p':
    return std::to_string(entry.port);
  case 's':
    return std::to_string(status_of(entry.answer));
  case 'u':
    return asked.caller.who ? asked.caller.who->name : std::string{};
  case 'v':
    return std::string(asked.header("Host"));
  case 'x':
    return trace::trace_id(asked.meta.trace);
  default:
    return {};
  }
}

} // namespace

access_pattern::access_pattern(std::string_view text, access_secrets secrets)
    : secrets_(std::move(secrets)) {
  for (text = spelled_out(text); !text.empty();) {
    std::size_t size = 2;
    if (text.front() != '%' || text.size() == 1) {
      size = std::min(text.find('%', 1), text.size());
      parts_.push_back({0, std::string(text.substr(0, size))});
    } else if (const auto end = text.find('}');
               text[1] == '{' && end < text.size() - 1) {
      size = end + 2;
      parts_.push_back(field_of(text[end + 1], text.substr(2, end - 2)));
    } else {
      parts_.push_back(field_of(text[1], {}));
    }
    text.remove_prefix(size);
  }
}

access_pattern::part access_pattern::field_of(char letter,
                                              std::string_view name) {
  if (letter == '%')
    return {0, "%"};
  const bool is_header = !name.empty() && (letter == 'i' || letter == 'o');
  if (is_header
      && (sounds_secret(name)
          || equal_ignoring_case(name, secrets_.hidden_header)))
    return {0, std::string(hidden)};
  if (is_header || (name.empty() && plain_letters.contains(letter))
      || (letter == 'T' && (name == "s" || name == "ms" || name == "us")))
    return {letter, std::string(name)};
  unknown_ += unknown_.empty() ? "%" : " %";
  if (!name.empty())
    unknown_.append("{").append(name).append("}");
  unknown_ += letter;
  return {0, "-"};
}

void access_pattern::append_query(std::string& out,
                                  std::string_view query) const {
  query = query.substr(0, text_bytes_max);
  for (char mark = '?'; !query.empty(); mark = '&') {
    const auto one = take_until(query, '&');
    out += mark;
    // Hide the name too, because it may be part of an unencoded content.
    const auto name = one.substr(0, one.find('='));
    if (std::ranges::count(secrets_.shown_params, name) == 0)
      out += hidden;
    else
      append_up_to(out, one, "?;#");
  }
}

void access_pattern::append_field(std::string& out, const part& field,
                                  const access_entry& entry) const {
  const auto& asked = entry.asked;
  switch (field.letter) {
  case 0:
    out += field.text;
    return;
  case 'b':
  case 'B':
    return append_size(out, entry, field.letter == 'B');
  case 'D':
    return append_duration(out, entry.took, "us");
  case 'H':
    return append_protocol(out, asked);
  case 'i':
    return append_up_to(out, asked.header(field.text), "?#");
  case 'o':
    return append_up_to(out, header_of(entry.answer, field.text), "?#");
  case 'q':
    return append_query(out, asked.query);
  case 'r':
    if (asked.raw_path.empty())
      return;
    out.append(to_string(asked.verb)).append(" ");
    append_path(out, asked);
    append_query(out, asked.query);
    out += ' ';
    return append_protocol(out, asked);
  case 't':
    return append_time(out, entry.began);
  case 'T':
    return append_duration(out, entry.took, field.text);
  case 'U':
    return append_path(out, asked);
  default:
    return append_escaped(out, simple_field(field.letter, entry));
  }
}

void access_pattern::append_line(std::string& out,
                                 const access_entry& entry) const {
  for (const auto& each : parts_) {
    const auto before = out.size();
    append_field(out, each, entry);
    if (out.size() == before && each.letter != 'q')
      out += '-';
  }
  out += '\n';
}

} // namespace muster::http
