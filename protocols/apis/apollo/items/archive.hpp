#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"
#include "muster/apollo_items.pb.h"

/// Reads and writes Apollo's config export files (JSON and ZIP). These pure
/// functions are too slow for an I/O thread.
namespace muster::apollo::itemwork {

using pb::apollo::items::Piece;

/// Returns a JSON array of the items, even for a namespace that is a file.
std::string items_file(const pb::apollo::items::Filled& filled);
result<Piece> read_items_file(const pb::apollo::Place& place,
                              std::string_view text);

/// `a.properties`, `b.yaml`
std::string file_name_of(const std::string& namespace_name);

/// If an application is among the pieces, its files go into a folder named
/// after its owner.
result<std::string> write_archive(std::span<const Piece> pieces);

struct archive {
  /// In dependency order.
  std::vector<Piece> pieces;
  /// Skipped files, each with the reason: they are for other environments or
  /// not part of an export.
  std::vector<std::string> left;
};

/// Reads a full export.
result<archive> read_archive(std::string_view zip,
                             std::span<const std::string> envs);
/// Reads an export of that cluster only.
result<archive> read_archive(std::string_view zip,
                             const pb::apollo::Place& cluster);

} // namespace muster::apollo::itemwork
