#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

namespace muster::runtime {

using shared_id = std::shared_ptr<const std::string>;

/// Lets the services of one connection share its ID. A connection registers in
/// bursts and on one thread, so a small cache per thread finds most copies.
inline shared_id share_id(std::uint64_t connection, const std::string& id) {
  constexpr std::size_t cached = 256;
  thread_local std::array<shared_id, cached> recent;
  auto& known = recent[connection % cached];
  if (!known || *known != id)
    known = std::make_shared<const std::string>(id);
  return known;
}

} // namespace muster::runtime
