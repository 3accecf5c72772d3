#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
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
  /// Hears the name of the key that alone is needed from now on, or why that is
  /// not reached yet. Called on the resealer's thread; must not call `renew`.
  std::function<void(const result<std::string>&)> told;
};

/// Has table files say what their values are sealed with, and the resealer's
/// compactions seal them anew. `keys` outlives the database.
void prepare_resealing(rocksdb::ColumnFamilyOptions& options, seals& keys,
                       sealed_family family);

/// Gets plain values and those of older keys off the disk, on a thread of its
/// own. It goes by what the files say and keeps no position, so after a crash
/// or an error it just looks again.
class resealer {
public:
  /// All of it outlives the resealer.
  struct parts {
    const sealing_options& options;
    const data_dir& directory;
    seals& keys;
    const stop_notes& notes;
    log_store& logs;
    const database& tables;
  };

  explicit resealer(const parts& with);
  /// Breaks its work off.
  ~resealer();
  resealer(const resealer&) = delete;
  resealer& operator=(const resealer&) = delete;

  /// As `seals::add`, by any thread. What has failed is tried again at once.
  result<void> renew(const key_ring& ring);
  const seals& keys() const { return with_.keys; }

private:
  void run();
  /// Until the family's files have only values of the key `id`, or the round
  /// is over.
  result<void> sweep(sealed_family family, const std::string& id);
  result<void>
  when_flushed(sealed_family family,
               const std::function<result<void>(const database&)>& work) const;
  /// False if the round is over: keys were renewed, or the engine closes.
  bool pause(std::chrono::milliseconds time);

  const parts with_;
  std::mutex mutex_;
  std::condition_variable wake_;
  bool renewed_ = false;
  /// Compactions look at it, too.
  std::atomic<bool> stopping_{false};
  std::thread thread_;
};

} // namespace muster::storage
