#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "actors/core/model/config/capacities.hpp"
#include "actors/core/model/table.hpp"
#include "muster/import.pb.h"

/// Maps the records that are imported, or copied to an external SQL database,
/// to tables, keys and partitions. These functions do no I/O.
namespace muster::imports {

using record = pb::ImportedRecord;
using record_kind = record::WhatCase;
using verdict = pb::ImportVerdict;
/// Returning an error stops the reader.
using record_sink = std::function<result<void>(record)>;

using model::group_capacity_table;
using model::space_capacity_table;

/// A batch is proposed when it reaches this many records or bytes.
inline constexpr int batch_records_max = 200;
inline constexpr std::size_t batch_bytes = 1U << 20U;

table_id table_of(record_kind kind);
/// Returns the record's key in that table.
std::string key_of(const record& row);
/// `count` is the number of partitions that hold configs.
partition_id partition_of(const record& row, std::uint64_t count);

/// Nacos 2 spells the public namespace in a permission as `:GROUP:NAME`, and
/// Nacos 3 as `public:GROUP:NAME`. Returns the record with `spelling` there.
record with_public_as(record row, std::string_view spelling);

/// Display names, such as "config" and "public/DEFAULT_GROUP/app.yml".
std::string_view name_of(record_kind kind);
std::string name_of(const record& row);

/// Validates only the key. `check` also validates the other fields.
result<void> check_key(const record& row);
result<void> check(const record& row);

verdict make_verdict(verdict::Kind kind, std::string reason = {});

} // namespace muster::imports
