#pragma once

#include <functional>
#include <optional>

#include "actors/core/base/result.hpp"

namespace muster::raft {

/// Reports whether a node's stores accept writes, and recovers them.
///
/// A store stops at the first failed write or flush, for example on a full
/// disk, a lack of descriptors or a device error. It then rejects writes, while
/// the tables keep serving reads of everything that was applied. It can be used
/// on any thread.
class store_health {
public:
  virtual ~store_health() = default;

  /// Why a store rejects writes, or nullopt while all accept them.
  virtual std::optional<error> failure() const = 0;

  using listener = std::function<void(const error&)>;
  /// `notify` is called when a store stops, on the thread that detected it and
  /// before the writer gets the error. It must not call the stores. Null
  /// removes the listener; once this returns, no call is in progress.
  virtual void when_stopped(listener notify) = 0;

  /// Makes one blocking attempt to get all stores to accept writes again,
  /// without losing acknowledged data. After `data_loss` (the data on disk is
  /// corrupt) or `failed_precondition`, only a process restart can help. Any
  /// other error means that the cause persists and the caller should retry.
  virtual result<void> recover() = 0;
};

} // namespace muster::raft
