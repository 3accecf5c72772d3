#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "protocols/base/limits/drain_count.hpp"
#include "protocols/base/limits/limits.hpp"

namespace muster::net {

/// Counts and limits a listener's connections, in total and per address. The
/// listener and its connections share it, and it is thread-safe.
class admission : public std::enable_shared_from_this<admission> {
public:
  /// One connection's slot, which is released on destruction.
  class place {
  public:
    place(place&& other) noexcept = default;
    place& operator=(place&&) = delete;
    ~place();
    const std::string& address() const noexcept { return address_; }

  private:
    friend admission;
    place(std::shared_ptr<admission> home, std::string address)
        : home_(std::move(home)), address_(std::move(address)) {}
    std::shared_ptr<admission> home_; ///< null after a move
    std::string address_;
  };

  /// `may_exceed` decides whether an address can exceed the per-address limit.
  /// It is called only at that limit. If it is empty, no address can.
  admission(std::size_t connections_max, std::size_t per_address_max,
            std::function<bool(const std::string&)> may_exceed = {})
      : all_(connections_max), addresses_(per_address_max),
        may_exceed_(std::move(may_exceed)) {}

  /// Returns nullopt if there are too many, from this address or in total.
  std::optional<place> take(std::string address);
  std::size_t in_use() const noexcept { return all_.in_use(); }
  /// At shutdown, waits until no connection is left. Returns false on timeout.
  bool wait_empty(milliseconds at_most) { return open_.wait_empty(at_most); }

private:
  void left(const std::string& address);

  common::permits all_;
  common::keyed_permits addresses_; ///< by network
  const std::function<bool(const std::string&)> may_exceed_;
  common::drain_count open_;
};

} // namespace muster::net
