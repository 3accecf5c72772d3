#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "actors/core/model/table.hpp"
#include "muster/import.pb.h"

/// Where the records of imports and mirrors belong. Pure.
namespace muster::imports {

using record = pb::ImportedRecord;
using record_kind = record::WhatCase;
using verdict = pb::ImportVerdict;
/// An error ends the reading.
using record_sink = std::function<result<void>(record)>;

/// In partition 0. The numbers are part of the disk format.
using group_capacity_table = table<table_id{90}, pb::CapacityRecord>;
using space_capacity_table = table<table_id{91}, pb::CapacityRecord>;

/// Records that are proposed at once, and the bytes that fill a batch earlier.
inline constexpr int batch_records_max = 200;
inline constexpr std::size_t batch_bytes = 1U << 20U;

table_id table_of(record_kind kind);
/// Its key in that table.
std::string key_of(const record& one);
/// `count`: of the partitions that hold configs.
partition_id partition_of(const record& one, std::uint64_t count);

/// For people: "config", and "public/DEFAULT_GROUP/app.yml".
std::string_view name_of(record_kind kind);
std::string name_of(const record& one);

/// Whether the tables can have such a key; `check` looks at the rest as well.
result<void> check_key(const record& one);
result<void> check(const record& one);

verdict make_verdict(verdict::Kind kind, std::string reason = {});

} // namespace muster::imports
