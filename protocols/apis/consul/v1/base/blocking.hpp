#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "protocols/apis/consul/v1/base/call.hpp"

namespace muster::consul::v1 {

/// A query's blocking and consistency options.
struct query_options {
  std::uint64_t index = 0; ///< the index that the client has, or 0
  milliseconds wait{};
  bool is_stale = false;
  bool is_consistent = false;
  /// The limit on time since leader contact; 0 for none.
  milliseconds stale_max{};
};
/// Rejects invalid options.
query_options read_query_options(const call& c, std::string_view cache_control);

/// Decides when a blocking query returns. It does no I/O. The request owns it
/// and uses it on one thread.
class blocking_query {
public:
  /// `first` is the query's result when the request arrived. `newest_issued` is
  /// the greatest index that the log has produced, or 0 if that is unknown.
  blocking_query(std::uint64_t known, const reply& first, steady_time now,
                 std::uint64_t newest_issued = 0);

  bool should_return(const reply& found, steady_time now) const;
  /// Returns the time at which an unchanged result ends the wait, if any.
  std::optional<steady_time> returns_at(const reply& found) const;
  /// A client never gets a smaller stamp than it already has.
  std::uint64_t index_to_report(const reply& found) const;

private:
  /// Converts a stamp to the format of the client's.
  std::uint64_t comparable(std::uint64_t index) const;

  std::uint64_t known_;
  /// The client's index is from another server, or from before a restore.
  bool is_foreign_;
  std::uint64_t first_index_;
  std::size_t first_body_;
  steady_time began_;
};

} // namespace muster::consul::v1
