#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "actors/core/model/apply_step.hpp"
#include "muster/catalog.pb.h"

/// Keys, and the locks on them.
namespace muster::model::catalog {

/// Of what a transaction reads: it may have to go to another node.
inline constexpr std::size_t result_bytes_max = 16U << 20U;

/// Why an operation cannot be done.
struct op_failure {
  std::string why;
  /// The condition was not met, as opposed to a request that cannot be right.
  bool is_condition = true;
};

/// Does one operation, and adds to `shown` what it answers with: what was read
/// with its value, what was written without. A write that changes nothing
/// leaves the key's index as it is.
std::optional<op_failure> apply_kv(const apply_step& step, const pb::KvOp& op,
                                   pb::TxnResult& shown);

/// The session is over: its keys go, or are free. For `delay_ms` nobody may
/// lock them.
void free_keys(const apply_step& step, const std::string& session, bool deletes,
               std::uint64_t delay_ms);

/// Forgets some of what only time makes needless: tombstones after a quarter of
/// an hour, delays that are over. Readers then see at least the indexes of
/// before.
void forget_old_keys(const apply_step& step);

} // namespace muster::model::catalog
