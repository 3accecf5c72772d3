#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"
#include "muster/apollo_items.pb.h"

/// The files of Apollo's export. Pure; not for an io thread.
namespace muster::apollo::itemwork {

using pb::apollo::items::Piece;

/// Also of a namespace that is a file: a JSON array of its items.
std::string items_file(const pb::apollo::items::Filled& filled);
result<Piece> read_items_file(const pb::apollo::Place& place,
                              std::string_view text);

/// `a.properties`, `b.yaml`
std::string file_name_of(const std::string& namespace_name);

/// The files of an application that is among the pieces lie in a folder of its
/// owner.
result<std::string> write_archive(std::span<const Piece> pieces);

struct archive {
  /// What others need comes first.
  std::vector<Piece> pieces;
  /// Files that are not for these environments, or no part of an export; each
  /// with the reason.
  std::vector<std::string> left;
};

/// One of everything.
result<archive> read_archive(std::string_view zip,
                             std::span<const std::string> envs);
/// One of that cluster, and of nothing else.
result<archive> read_archive(std::string_view zip,
                             const pb::apollo::Place& cluster);

} // namespace muster::apollo::itemwork
