#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/apis/conflux/operations/views.hpp"

/// Pure functions for config approval webhooks: bodies, signatures and retries.
namespace muster::conflux::webhooks {

inline constexpr std::string_view signature_header = "X-Conflux-Signature-256";
inline constexpr std::string_view created_event = "PROPOSAL_CREATED";

/// Returns `sha256=` and the body's HMAC in hex.
std::string signature_of(std::string_view secret, std::string_view body);
/// Compares in constant time. The `sha256=` prefix is optional.
bool is_signed(std::string_view secret, std::string_view body,
               std::string_view shown);

/// The body is the same for each attempt. It has no `decision`, so it cannot be
/// replayed as an approval.
std::string body_of(const pb::Delivery& pending_delivery);

/// Returns the delay after a failed attempt that followed `tries_before`
/// others, or nullopt if it was the last.
std::optional<std::uint64_t> pause_ms(const pb::Webhook& hook,
                                      std::uint32_t tries_before);

} // namespace muster::conflux::webhooks
