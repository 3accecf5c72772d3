#include "protocols/apis/conflux/webhooks/messages.hpp"

#include <boost/json/serialize.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/hex.hpp"
#include "actors/support/crypto/primitives.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/webhooks/dispatcher.hpp"

namespace muster::conflux::webhooks {

namespace {

constexpr std::string_view signature_front = "sha256=";

} // namespace

std::string signature_of(std::string_view secret, std::string_view body) {
  return std::string(signature_front)
         + to_hex(crypto::hmac(EVP_sha256(), secret, body));
}

bool is_signed(std::string_view secret, std::string_view body,
               std::string_view shown) {
  auto said = ascii::lower(common::trim(shown));
  if (!said.starts_with(signature_front))
    said.insert(0, signature_front);
  const auto right = signature_of(secret, body);
  return !secret.empty() && crypto::constant_time_equal(said, right);
}

std::string body_of(const pb::Delivery& pending_delivery) {
  json::object out;
  out["event_type"] = pending_delivery.event_type();
  out["delivery_id"] = pending_delivery.id();
  out["webhook_id"] = pending_delivery.webhook();
  out["proposal_id"] = proposal_text(pending_delivery.proposal().id());
  out["proposal"] = view_of(pending_delivery.proposal());
  return json::serialize(out);
}

std::optional<std::uint64_t> pause_ms(const pb::Webhook& hook,
                                      std::uint32_t tries_before) {
  return frontend::retry_delay(hook.tries_max(), hook.first_delay_ms(),
                               tries_before);
}

} // namespace muster::conflux::webhooks
