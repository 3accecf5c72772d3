#pragma once

#include <cstdint>

#include "actors/core/model/apply_step.hpp"
#include "muster/catalog.pb.h"

/// Consul transactions and registrations over hosts, services, checks and keys.
namespace muster::model::catalog {

/// What a transaction does once it has read more than the limit. It fails in
/// both cases. A log entry must continue: its list of failures is stored, and
/// has to be the same in all versions.
enum class at_read_limit : std::uint8_t { continues, stops };

/// The result's failures list every operation that cannot be applied.
pb::TxnResult apply_txn(const apply_step& step, const pb::Txn& txn,
                        at_read_limit then = at_read_limit::continues);

/// Fails with `failed_precondition` and the reason.
applied register_all(const apply_step& step, const pb::Registration& command);

/// `existed` is false if there was nothing to remove.
applied deregister(const apply_step& step, const pb::Deregistration& command);

} // namespace muster::model::catalog
