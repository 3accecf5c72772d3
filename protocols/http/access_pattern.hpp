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

/// A request that has its answer.
struct access_entry {
  const request& asked;
  const response& answer;
  std::string_view id;
  wall_time began;
  std::chrono::nanoseconds took;
  std::uint16_t port;
};

/// What the products' requests may show of themselves. Views of static data.
struct access_secrets {
  /// All other parameters are hidden: one that nobody thought of tells nothing.
  std::span<const std::string_view> shown_params;
  /// Hidden beside the headers whose names sound like secrets.
  std::string hidden_header;
};

/// The form of the access log's lines, in the letters of Tomcat's
/// AccessLogValve. Immutable, any thread.
class access_pattern {
public:
  access_pattern(std::string_view text, access_secrets secrets);

  /// The pattern's fields that are not known here; they are written as `-`.
  const std::string& unknown() const noexcept { return unknown_; }
  /// One line with its end, whatever bytes the client has sent.
  void append_line(std::string& out, const access_entry& entry) const;

private:
  struct part {
    char letter;      ///< 0: `text` stands for itself
    std::string text; ///< else what was between the braces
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
