#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

#include "storage/rocksdb/sealing/seals.hpp"

namespace rocksdb {
struct ColumnFamilyOptions;
} // namespace rocksdb

namespace muster::storage {

class database;
class log_store;
class stop_notes;

struct sealing_options {
  key_ring ring;
  /// Receives the name of the only key that is still needed, or the reason why
  /// resealing is incomplete. It is called on the resealer's thread and must
  /// not call `renew`.
  std::function<void(const result<std::string>&)> on_finished;
};

/// Makes table files record the key of their values, and makes the resealer's
/// compactions re-encrypt them. `keys` must outlive the database.
void prepare_resealing(rocksdb::ColumnFamilyOptions& options, seals& keys,
                       sealed_family family);

/// Re-encrypts stored values that are unencrypted or use an older key, on its
/// own thread. It relies on the files' properties and stores no progress, so
/// after a crash or an error it simply checks again.
class resealer {
public:
  /// All of these must outlive the resealer.
  struct dependencies {
    const sealing_options& options;
    const data_dir& directory;
    seals& keys;
    const stop_notes& notes;
    log_store& logs;
    const database& tables;
  };

  explicit resealer(const dependencies& with);
  /// Cancels the work in progress.
  ~resealer();
  resealer(const resealer&) = delete;
  resealer& operator=(const resealer&) = delete;

  /// Like `seals::add`, but for any thread. Failed work is retried at once.
  result<void> renew(const key_ring& ring);
  const seals& keys() const { return with_.keys; }

private:
  void run();
  /// Runs until the family's files contain only values of the key `id`, or the
  /// round ends.
  result<void> sweep(sealed_family family, const std::string& id);
  result<void>
  when_flushed(sealed_family family,
               const std::function<result<void>(const database&)>& work) const;
  /// Returns false if a key renewal or the engine's shutdown ended the round.
  bool pause(std::chrono::milliseconds time);

  const dependencies with_;
  std::mutex mutex_;
  std::condition_variable wake_;
  bool renewed_ = false;
  /// Compactions also check this.
  std::atomic<bool> stopping_{false};
  std::thread thread_;
};

} // namespace muster::storage
