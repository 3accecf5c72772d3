#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>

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
  nothing,      ///< it listens without saying what it has
};

struct config_reader {
  std::string_view key; ///< the address that it declares
  std::string_view zone = {};
  /// Tells apart the processes that share a key, as far as the API can.
  std::string_view process = {};
  /// Tells the application apart from a tool that reads under its key.
  std::string_view program = {};
  config_read kind = config_read::download;
  std::string_view app = {};
  /// Whether `process` is the ID of a stream, which shows that it is alive.
  bool is_stream = false;
  /// Whether the stream has ever listened to a config. Some SDKs respond to a
  /// notification only with a download.
  bool has_listened = false;
  /// Without a stream, a `listener_mark` with this subject shows that.
  std::string_view subject = {};
};

/// `selection` is the text of the overlay that has decided on the response.
void note_reader(std::string_view selection, const config_reader& reader);

/// Shows that a reader is listening, for as long as its long poll or watch
/// lasts. A rollout can begin meanwhile, so it does not need one.
class listener_mark {
public:
  /// Uses the reader's key, program and subject.
  explicit listener_mark(const config_reader& reader);
  listener_mark(const listener_mark&) = delete;
  listener_mark& operator=(const listener_mark&) = delete;
  ~listener_mark();

  /// The client has hung up instead of waiting for a response.
  void note_break() { is_broken_ = true; }

private:
  const std::uint64_t id_;
  bool is_broken_ = false;
};

/// By their subjects.
using listener_marks = std::map<std::string, listener_mark, std::less<>>;

/// The stream has deregistered an instance, as a process does before it exits.
void note_farewell(std::string_view stream);

/// `streams` has the hashes of the IDs of the open streams.
void find_readers(const pb::rollouts::ReadersQuery& query,
                  const std::unordered_set<std::uint64_t>& streams,
                  pb::rollouts::Readers& to);

/// A client that is sent to another member seems to restart.
void note_client_move(steady_time now);
std::optional<steady_time> last_client_move();

/// Forgets those that have not read or listened since the call before this one.
void forget_old_readers();

} // namespace muster::frontend
