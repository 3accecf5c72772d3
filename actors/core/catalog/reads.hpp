#pragma once

#include "actors/core/catalog/book.hpp"

/// What is read of a book in the forms of the state machine.
namespace muster::catalog {

/// What a transaction that only reads comes to.
pb::TxnResult read_txn(const book& from, const pb::Txn& txn);

pb::CatalogImage image_of(const book& from);

} // namespace muster::catalog
