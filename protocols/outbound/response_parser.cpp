#include "protocols/outbound/response_parser.hpp"

#include <algorithm>
#include <charconv>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/outbound/syntax.hpp"

namespace muster::outbound {

namespace {

/// Deflate expands its input at most 1,032 times.
constexpr std::size_t gzip_piece_bytes = 256;
constexpr std::size_t decoded_bytes_enough = 64U << 10U;

std::unexpected<failure> malformed(const char* detail) {
  return std::unexpected(failure{failure::kind::malformed, detail});
}

} // namespace

outcome<void> response_parser::parse(std::string& input, std::string& body) {
  const bool had_head = has_head();
  const auto body_before = body.size();
  std::string_view rest = input;
  while (!rest.empty() && !is_done() && has_head() == had_head) {
    if (step_ == step::sized_body || step_ == step::body_until_close
        || step_ == step::chunk) {
      if (gzip_ && body.size() - body_before >= decoded_bytes_enough)
        break;
      MUSTER_TRY(take_body(rest, body));
      continue;
    }
    // Another protocol's greeting may never end in a line feed.
    if (step_ == step::status_line
        && !std::string_view("HTTP/").starts_with(rest.substr(0, 5)))
      return malformed("bad version");
    const auto end = rest.find('\n');
    if (line_bytes_ + std::min(end, rest.size()) >= head_bytes_max)
      return std::unexpected(
          failure{failure::kind::too_large, "header limit exceeded"});
    if (end == rest.npos)
      break;
    line_bytes_ += end + 1;
    auto line = take_until(rest, '\n');
    if (line.ends_with('\r'))
      line.remove_suffix(1);
    MUSTER_TRY(on_line(line));
  }
  input.erase(0, input.size() - rest.size());
  return is_done() ? finish() : outcome<void>();
}

outcome<void> response_parser::finish() {
  if (step_ == step::body_until_close)
    step_ = step::done;
  if (is_done())
    return gzip_ ? gzip_->finish() : outcome<void>();
  const bool is_empty = step_ == step::status_line && line_bytes_ == 0;
  return std::unexpected(failure{
      failure::kind::closed, is_empty ? "end of stream" : "partial message"});
}

outcome<void> response_parser::take_body(std::string_view& input,
                                         std::string& body) {
  const bool is_counted = step_ != step::body_until_close;
  auto bytes = is_counted ? input.substr(0, remaining_) : input;
  if (gzip_) {
    bytes = bytes.substr(0, gzip_piece_bytes);
    MUSTER_TRY(gzip_->decode(bytes, body));
  } else {
    body += bytes;
  }
  input.remove_prefix(bytes.size());
  line_bytes_ = 0;
  if (!is_counted)
    return {};
  remaining_ -= bytes.size();
  if (remaining_ == 0)
    step_ = step_ == step::chunk ? step::chunk_end : step::done;
  return {};
}

outcome<void> response_parser::on_line(std::string_view line) {
  switch (step_) {
  case step::status_line:
    return on_status_line(line);
  case step::header:
    return line.empty() ? on_head_end() : on_header(line);
  case step::chunk_size:
    return on_chunk_size(line);
  case step::chunk_end:
    if (!line.empty())
      return malformed("bad chunk");
    step_ = step::chunk_size;
    return {};
  default:
    if (line.empty())
      step_ = step::done;
    return {};
  }
}

outcome<void> response_parser::on_status_line(std::string_view line) {
  const auto version = take_until(line, ' ');
  if (version.size() != 8 || !ascii::is_digit(version[5]) || version[6] != '.'
      || !ascii::is_digit(version[7]))
    return malformed("bad version");
  line = ascii::trim(line);
  const auto code = take_until(line, ' ');
  const auto status = parse_number<unsigned>(code);
  if (code.size() != 3 || !status)
    return malformed("bad status");
  is_http_1_0_ = version == "HTTP/1.0";
  head_ = {.status = *status, .reason = std::string(line)};
  step_ = step::header;
  return {};
}

outcome<void> response_parser::on_header(std::string_view line) {
  if (syntax::has_control(line))
    return malformed("bad field");
  if (line.starts_with(' ') || line.starts_with('\t')) { // RFC 9112, 5.2
    if (head_.headers.empty())
      return malformed("bad field");
    auto& value = head_.headers.back().second;
    if (!value.empty() && !ascii::trim(line).empty())
      value += ' ';
    value += ascii::trim(line);
    return {};
  }
  if (!line.contains(':'))
    return malformed("bad field");
  // As in Go, a name with a space is kept, and so never matches a known name.
  const auto name = take_until(line, ':');
  head_.headers.emplace_back(name, ascii::trim(line));
  return {};
}

/// RFC 9112, 6.3.
outcome<void> response_parser::on_head_end() {
  const auto status = head_.status;
  if (status / 100 == 1 && status != 101) {
    step_ = step::status_line;
    return {};
  }
  if (!expects_body_ || status == 101 || status == 204 || status == 304) {
    step_ = step::done;
    return {};
  }
  bool is_chunked = false;
  std::optional<std::uint64_t> length;
  for (const auto& [name, value] : head_.headers) {
    if (ascii::equal_ignoring_case(name, "Content-Length")) {
      const auto stated = parse_number<std::uint64_t>(value);
      if (!stated || (length && length != stated))
        return malformed("bad Content-Length");
      length = stated;
    } else if (!is_http_1_0_
               && ascii::equal_ignoring_case(name, "Transfer-Encoding")) {
      if (is_chunked || !ascii::equal_ignoring_case(value, "chunked"))
        return malformed("bad Transfer-Encoding");
      is_chunked = true;
    }
  }
  remaining_ = length.value_or(0);
  line_bytes_ = 0;
  if (is_chunked)
    step_ = step::chunk_size;
  else if (!length)
    step_ = step::body_until_close;
  else
    step_ = remaining_ == 0 ? step::done : step::sized_body;
  start_decoding();
  return {};
}

void response_parser::start_decoding() {
  const auto coding = ascii::lower(head_.header("Content-Encoding"));
  if (!decodes_gzip_ || (coding != "gzip" && coding != "x-gzip"))
    return;
  gzip_.emplace();
  // These describe the encoded body, which the caller never sees.
  std::erase_if(head_.headers, [](const auto& header) {
    return ascii::equal_ignoring_case(header.first, "Content-Encoding")
           || ascii::equal_ignoring_case(header.first, "Content-Length");
  });
}

outcome<void> response_parser::on_chunk_size(std::string_view line) {
  const auto digits = ascii::trim(line.substr(0, line.find(';')));
  const auto* end = digits.data() + digits.size();
  const auto [stop, fault] =
      std::from_chars(digits.data(), end, remaining_, 16);
  if (fault != std::errc{} || stop != end)
    return malformed("bad chunk");
  step_ = remaining_ == 0 ? step::trailer : step::chunk;
  return {};
}

} // namespace muster::outbound
