#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "actors/core/base/clock.hpp"

namespace muster::pb::rollouts {
class Readers;
class ReadersQuery;
} // namespace muster::pb::rollouts

/// The clients that have read a config from this process during its staged
/// rollout, through any API. Other reads are not recorded. Any thread.
namespace muster::frontend {

enum class config_read : std::uint8_t {
  download,
  confirmation, ///< it already has what it would get
  outdated,     ///< it has only learned that it has something else
};

struct config_reader {
  std::string_view key; ///< the address that it declares
  std::string_view zone = {};
  /// Tells apart the processes that share a key, as far as the API can.
  std::string_view process = {};
  /// Tells the application apart from a tool that reads under its key.
  std::string_view program = {};
  config_read kind = config_read::download;
};

/// `selection` is the text of the overlay that has decided on the response.
void note_reader(std::string_view selection, const config_reader& reader);

void find_readers(const pb::rollouts::ReadersQuery& query,
                  pb::rollouts::Readers& to);

/// A client that is sent to another member seems to restart.
void note_client_move(steady_time now);
std::optional<steady_time> last_client_move();

/// Forgets those that have not read since the call before this one.
void forget_old_readers();

} // namespace muster::frontend
