#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "protocols/consul/v1/base/call.hpp"

namespace muster::consul::v1 {

/// How a query wants to be answered.
struct query_options {
  std::uint64_t index = 0; ///< that its client has; 0: none
  milliseconds wait{};
  bool is_stale = false;
  bool is_consistent = false;
  milliseconds stale_max{}; ///< 0: however long ago the leader was heard
};
/// Refuses what makes no sense.
query_options read_query_options(const call& c, std::string_view cache_control);

/// Decides when a blocking query is answered. Pure.
class blocking_query {
public:
  /// `first`: what the query found when it came.
  blocking_query(std::uint64_t known, const reply& first, steady_time now);

  bool is_news(const reply& found, steady_time now) const;
  /// When the same becomes news by itself.
  std::optional<steady_time> news_at(const reply& found) const;
  /// No client is told a smaller stamp than it has.
  std::uint64_t index_to_tell(const reply& found) const;

private:
  std::uint64_t known_;
  std::uint64_t first_index_;
  std::size_t first_body_;
  steady_time began_;
};

} // namespace muster::consul::v1
