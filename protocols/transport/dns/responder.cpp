#include "protocols/transport/dns/responder.hpp"

#include <algorithm>
#include <utility>

namespace muster::dns {

namespace {

constexpr std::size_t header_bytes = 12;
/// The type and class that follow the question's name.
constexpr std::size_t question_bytes = 4;
/// The shortest record: a 2-byte name, a 10-byte header and an IPv4 address.
constexpr std::size_t record_bytes_min = 16;

std::size_t room(const request& of, transport by) {
  return by == transport::stream ? message_bytes_max : of.datagram_bytes();
}

std::size_t answers_max(const request& of, std::size_t bytes) {
  return (bytes - header_bytes - question_bytes
          - std::min(of.asked().wire().size(), name::bytes_max))
         / record_bytes_min;
}

} // namespace

response responder::respond(std::string_view message, transport by,
                            std::uint32_t now, bool closed,
                            const std::optional<ip_address>& sender) {
  auto asked = request::read(message);
  if (!asked)
    return {};
  const auto fault = closed && asked->fault() == outcome::done ? outcome::failed
                                                               : asked->fault();
  if (fault != outcome::done)
    return {.bytes = writer_.write(*asked, fault), .code = fault};
  return decide(std::move(asked), by, now, sender);
}

response responder::decide(std::unique_ptr<request> req, transport by,
                           std::uint32_t now,
                           const std::optional<ip_address>& sender) {
  const auto bytes = room(*req, by);
  const auto subnet = req->subnet();
  const question what{.asked = req->asked(),
                      .type = req->type(),
                      .is_small = bytes <= small_bytes,
                      .answers_max = answers_max(*req, bytes),
                      .now = now,
                      .order = order_,
                      .from = subnet ? subnet : sender};
  const bool asks_others = recursion_ && req->wants_recursion();
  const zone* first = nullptr;
  for (const auto& each : zones_) {
    if (!each->covers(what.asked))
      continue;
    auto found = each->answer(what);
    if (!found) {
      first = first != nullptr ? first : each.get();
      continue;
    }
    response out{.code = found->code, .product = each->product()};
    if (asks_others && (found->follow || !found->external_targets.empty()))
      out.open = std::make_unique<upstream_query>(std::move(req), by,
                                                  std::move(found));
    else
      out.bytes = write(*req, by, std::move(*found));
    return out;
  }
  if (asks_others)
    return {.product = "others",
            .open = std::make_unique<upstream_query>(std::move(req), by)};
  if (first != nullptr)
    return {.bytes = write(*req, by, first->none(what)),
            .code = outcome::no_such_name,
            .product = first->product()};
  return {.bytes = writer_.write(*req, outcome::refused),
          .code = outcome::refused};
}

std::string_view responder::write(const request& to, transport by,
                                  reply response) {
  const auto bytes =
      by == transport::stream
          ? message_bytes_max
          : std::max(small_bytes,
                     std::min(room(to, by), response.datagram_max));
  return writer_.write(to, std::move(response), true, bytes);
}

std::string_view responder::finish(upstream_query from,
                                   std::vector<record> found) {
  auto what = std::move(*from.begun);
  for (auto& each : found)
    what.answers.push_back(std::move(each));
  return write(*from.from, from.by, std::move(what));
}

} // namespace muster::dns
