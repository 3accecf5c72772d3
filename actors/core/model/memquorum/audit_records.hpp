#pragma once

#include <string_view>

#include "muster/audit.pb.h"

namespace muster::model {

/// Whether a stored audit record is about a MemQuorum key or topic. The request
/// decides, because a caller can give a config a name that looks like a key's.
inline bool is_about_memory_data(const pb::AuditRecord& record) noexcept {
  const std::string_view request = record.request();
  if (record.door() != "grpc")
    return request.contains(" /api/v1/memory/");
  return (request == "Set" || request == "Delete" || request == "Produce"
          || request == "Sync")
         && record.resource().starts_with("memquorum");
}

} // namespace muster::model
