#include "actors/api/errors.hpp"

#include <cstdint>
#include <string>
#include <utility>

#include <caf/error.hpp>
#include <caf/exit_reason.hpp>
#include <caf/message.hpp>
#include <caf/sec.hpp>

#include "actors/core/base/error_reason.hpp"

namespace muster::api {

namespace {

constexpr auto category = caf::atom("muster");

} // namespace

caf::error to_caf(const error& e) {
  // Some errors travel to other nodes in this form, and released versions show
  // the text only if it is the sole element.
  auto context = e.reason == error_reason::none
                     ? caf::make_message(e.message)
                     : caf::make_message(e.message, std::to_underlying(e.reason));
  return caf::error{static_cast<std::uint8_t>(e.code), category,
                    std::move(context)};
}

bool is_ours(const caf::error& e) { return e.category() == category; }

error from_caf(const caf::error& e) {
  if (is_ours(e)) {
    if (e.context().match_elements<std::string, std::uint16_t>())
      return {static_cast<errc>(e.code()), e.context().get_as<std::string>(0),
              error_reason{e.context().get_as<std::uint16_t>(1)}};
    auto text = e.context().match_elements<std::string>()
                  ? e.context().get_as<std::string>(0)
                  : std::string{};
    return {static_cast<errc>(e.code()), std::move(text)};
  }
  if (e == caf::sec::request_timeout)
    return {errc::deadline_exceeded, "timed out waiting for a response"};
  if (e == caf::sec::request_receiver_down
      || e.category() == caf::atom("exit"))
    return {errc::unavailable,
            "the node or one of its components is restarting; try again"};
  if (e == caf::sec::cannot_connect_to_node
      || e == caf::sec::no_actor_published_at_port)
    return {errc::unavailable,
            "the connection to its cluster port was refused or timed out"};
  if (e == caf::sec::disconnect_during_handshake)
    return {errc::unavailable,
            "the connection was closed during the handshake; the node may be "
            "stopping, or have different cluster.tls settings"};
  if (e == caf::sec::cannot_open_port)
    return {errc::unavailable,
            "the port is in use, or the address is not one of this host"};
  if (e == caf::sec::unexpected_message)
    return {errc::internal, "the receiver does not support this request"};
  return {errc::internal,
          "unexpected internal error (code " + std::to_string(e.code()) + ")"};
}

error write_error(const caf::error& e) {
  auto out = from_caf(e);
  if (!is_ours(e))
    out.code = errc::unknown;
  return out;
}

} // namespace muster::api
