#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/clock.hpp"

namespace muster::http {

class request;
struct response;

/// A completed request.
struct access_entry {
  const request& asked;
  const response& answer;
  std::string_view id;
  wall_time began;
  std::chrono::nanoseconds took;
  std::uint16_t port;
};

/// Which parts of requests can be logged. The views refer to static data.
struct access_secrets {
  /// All other parameters are hidden, so an overlooked one cannot leak.
  std::span<const std::string_view> shown_params;
  /// This header is hidden in addition to those whose names suggest a secret.
  std::string hidden_header;
};

/// The access log's line format, in the syntax of Tomcat's AccessLogValve. The
/// log owns it. It is immutable and thread-safe.
class access_pattern {
public:
  access_pattern(std::string_view text, access_secrets secrets);

  /// The pattern's unknown fields, which are written as `-`.
  const std::string& unknown() const noexcept { return unknown_; }
  /// Appends exactly one terminated line, whatever bytes the client sent.
  void append_line(std::string& out, const access_entry& entry) const;

private:
  struct part {
    char letter;      ///< 0 if `text` is a literal
    std::string text; ///< otherwise, the text between the braces
  };
  part field_of(char letter, std::string_view name);
  void append_field(std::string& out, const part& field,
                    const access_entry& entry) const;
  void append_query(std::string& out, std::string_view query) const;

  access_secrets secrets_;
  std::vector<part> parts_;
  std::string unknown_;
};

} // namespace muster::http
