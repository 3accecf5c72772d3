#pragma once

#include "actors/core/base/error_reason.hpp"

namespace muster {

/// Infers the reason of an error from a member that runs 0.3.0 or older, or of
/// one that such a version stored. Those versions have only a code and a text.
error_reason reason_of_released_error(errc code, std::string_view text);

/// Returns the reason in a `pb::Outcome` or a `pb::DedupeRecord`.
template <class Record>
error_reason reason_in(const Record& from) {
  return from.has_reason() ? static_cast<error_reason>(from.reason())
                           : reason_of_released_error(
                               static_cast<errc>(from.code()), from.message());
}

/// Stores an error or an outcome in a `pb::Outcome` or a `pb::DedupeRecord`.
/// A success has no reason, so it has the same bytes as in released versions.
template <class Status, class Record>
void store_status(const Status& from, Record& to) {
  to.set_code(static_cast<std::uint32_t>(from.code));
  to.set_message(from.message);
  if (from.code != errc::ok)
    to.set_reason(static_cast<std::uint32_t>(from.reason));
}

} // namespace muster
