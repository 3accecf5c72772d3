#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/conflux/operations/views.hpp"

/// What goes to outside systems and comes from them. Pure.
namespace muster::conflux::webhooks {

inline constexpr std::string_view signature_header = "X-Conflux-Signature-256";
inline constexpr std::string_view created_event = "PROPOSAL_CREATED";

/// `sha256=` and the body's HMAC in hex.
std::string signature_of(std::string_view secret, std::string_view body);
/// In constant time; `sha256=` may be left out.
bool is_signed(std::string_view secret, std::string_view body,
               std::string_view shown);

/// The same for each try. It has no `decision`, so whoever saw it cannot send
/// it back as an approval.
std::string body_of(const pb::Delivery& owed);

/// The pause after the try that followed `tries_before` others and failed;
/// nothing if that was the last.
std::optional<std::uint64_t> pause_ms(const pb::Webhook& hook,
                                      std::uint32_t tries_before);

} // namespace muster::conflux::webhooks
