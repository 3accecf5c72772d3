#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/outbound/failure.hpp"
#include "protocols/outbound/gzip_decoder.hpp"
#include "protocols/outbound/message.hpp"

namespace muster::outbound {

/// Parses one HTTP/1.x response incrementally. It accepts what Go's net/http
/// accepts and Beast's parser does not: bare line feeds, a status line without
/// a reason, and spaces after a chunk size. Pure; not thread-safe.
class response_parser {
public:
  /// Counts the heads of interim responses too. Trailers have the same limit.
  static constexpr std::size_t head_bytes_max = 64U << 10U;

  /// One call of `parse` decodes less than this, however well it is compressed.
  static constexpr std::size_t decoded_bytes_max = 512U << 10U;

  /// `method` is the request's: responses to HEAD and CONNECT have no body.
  explicit response_parser(std::string_view method = "GET",
                           bool decodes_gzip = true)
      : expects_body_(method != "HEAD" && method != "CONNECT"),
        decodes_gzip_(decodes_gzip) {}

  /// Consumes what it can of `input`, and appends body bytes to `body`. It
  /// stops after the head, so that the caller can act before the body is read.
  /// It also stops after decoding a lot, so call it until it appends nothing.
  outcome<void> parse(std::string& input, std::string& body);
  /// Reports the end of the stream. Fails if the response is incomplete.
  outcome<void> finish();

  bool has_head() const noexcept { return step_ > step::header; }
  bool is_done() const noexcept { return step_ == step::done; }
  const response& head() const noexcept { return head_; }

private:
  enum class step : std::uint8_t {
    status_line,
    header,
    sized_body,
    body_until_close,
    chunk_size,
    chunk,
    chunk_end,
    trailer,
    done,
  };

  outcome<void> take_body(std::string_view& input, std::string& body);
  outcome<void> on_line(std::string_view line);
  outcome<void> on_status_line(std::string_view line);
  outcome<void> on_header(std::string_view line);
  outcome<void> on_head_end();
  void start_decoding();
  outcome<void> on_chunk_size(std::string_view line);

  bool expects_body_;
  bool decodes_gzip_;
  bool is_http_1_0_ = false;
  step step_ = step::status_line;
  response head_;
  std::optional<gzip_decoder> gzip_;
  std::size_t line_bytes_ = 0;  ///< since the last body byte
  std::uint64_t remaining_ = 0; ///< of the body or the chunk
};

} // namespace muster::outbound
