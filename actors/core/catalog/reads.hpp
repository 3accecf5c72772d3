#pragma once

#include "actors/core/catalog/table_snapshot.hpp"

/// Reads a Consul catalog snapshot into the state machine's protobuf messages.
namespace muster::catalog {

/// Evaluates a read-only transaction.
pb::TxnResult read_txn(const table_snapshot& from, const pb::Txn& txn);

pb::CatalogImage image_of(const table_snapshot& from);

} // namespace muster::catalog
