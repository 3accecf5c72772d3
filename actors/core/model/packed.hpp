#pragma once

#include <cstdint>
#include <optional>

/// Wraps a feature's protobuf messages in a `Command`, `Query` or `Answer`.
namespace muster::model {

template <class Body, class Envelope>
void pack(std::uint32_t domain, const Body& body, Envelope& into) {
  into.mutable_packed()->set_domain(domain);
  into.mutable_packed()->set_body(body.SerializeAsString());
}

/// Returns nullopt if the body belongs to another domain or does not parse.
template <class Body, class Envelope>
std::optional<Body> unpack(std::uint32_t domain, const Envelope& from) {
  if (!from.has_packed() || from.packed().domain() != domain)
    return std::nullopt;
  Body body;
  if (!body.ParseFromString(from.packed().body()))
    return std::nullopt;
  return body;
}

} // namespace muster::model
