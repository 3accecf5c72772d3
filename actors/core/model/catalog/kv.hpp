#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "actors/core/model/apply_step.hpp"
#include "muster/catalog.pb.h"

/// Applies operations to Consul's key-value store, including session locks.
namespace muster::model::catalog {

/// The limit on a transaction's result, which may be sent to another node.
inline constexpr std::size_t result_bytes_max = 16U << 20U;

struct op_failure {
  std::string why;
  /// Whether a condition was not met, as opposed to the request being invalid.
  bool is_condition = true;
};

/// Whether these are the flags with which Consul's clients mark their locks and
/// semaphores.
constexpr bool marks_lock(std::uint64_t flags) {
  return flags == 0x2ddccbc058a50c18 || flags == 0xe0f69a2baa414de0;
}

/// Fails if the operation writes a key that a bridge would revert.
std::optional<op_failure> check_followed(const state_reader& state,
                                         const pb::KvOp& op);

/// Applies one operation and adds its result to `shown`: reads with their
/// value, and writes without. A write that changes nothing keeps the key's
/// index.
std::optional<op_failure> apply_kv(const apply_step& step, const pb::KvOp& op,
                                   pb::TxnResult& shown);

/// Deletes or releases the keys of an ended session. They cannot be locked for
/// `delay_ms`.
void free_keys(const apply_step& step, const std::string& session, bool deletes,
               std::uint64_t delay_ms);

/// Purges a batch of tombstones older than 15 minutes and of expired lock
/// delays. The indexes that readers see do not decrease.
void forget_old_keys(const apply_step& step);

} // namespace muster::model::catalog
