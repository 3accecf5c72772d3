#pragma once

#include <functional>
#include <memory>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"
#include "storage/rocksdb/engine.hpp"

/// The process as a whole: stores, node, doors, in their order.
namespace muster {

class limit_files;

/// Everything that serves. Made, started, stopped and destroyed by main's thread.
/// Start order: data directory, stores, actors, threads, HTTP, gRPC; stop order is
/// the reverse. No logic of its own.
class application {
public:
  /// Opens the data directory and starts the actors. Errors name what is wrong
  /// for an operator (directory of another node, port taken, …);
  /// `invalid_argument`: the settings are wrong, and trying again is no use.
  static result<std::unique_ptr<application>>
  start(const settings& s, storage::environment_factory environment);

  /// Stops what still runs.
  ~application();
  application(const application&) = delete;

  /// Whether clients are served: all partitions caught up.
  bool serving() const;

  /// Whether the process ends because its stores can only be used again by the
  /// next one; it was sent SIGTERM then.
  bool failed() const;

  /// Whether it is a member that proves with certificates who it is: one that
  /// stands alone reads none, whatever its settings name.
  bool uses_tls() const;

  /// Prepares what can change while running: the files of TLS between nodes,
  /// which are read again, and the time to end. What is returned does it; a file
  /// that does not do is `failed_precondition`, and nothing has changed.
  result<std::function<void()>> prepare_renewal(const settings& s);

  /// Logs the certificates that expire soon. Call it periodically.
  void log_certificate_expiry();

  /// Announces the placement settings of `s` to the other members.
  void take_placement(const settings& s);

  /// Reads the file of the keys that encrypt what is stored, if there is one.
  void read_keys_again();

  /// The files that say how much clients may take.
  limit_files& limit_rules();

  /// Leaves the cluster if the settings ask for that. Call it before `stop`.
  void leave();

  /// Readiness turns false, nothing new is accepted, what was accepted is
  /// finished (at most `settings::server.drain_timeout`), tables are made
  /// durable.
  void stop();

private:
  struct parts;
  explicit application(std::unique_ptr<parts> p);
  std::unique_ptr<parts> parts_;
};

} // namespace muster
