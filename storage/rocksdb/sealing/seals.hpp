#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/sealing/keys.hpp"
#include "storage/rocksdb/data_dir.hpp"

namespace muster::storage {

using sealing::key_ring;
using sealing::named_key;
using sealing::sealing_key;

/// What the values in a directory's files may be sealed with.
struct keys_in_use {
  /// The first one seals what is written.
  std::vector<sealing_key> keys;
  bool plain_too = false;

  bool is_settled() const { return keys.size() == 1 && !plain_too; }
};

/// The keys of one data directory. Its note SEALS says which are in use: a key
/// is entered before it seals anything, and leaves after its last value, so a
/// crash at any point leaves a note that covers all files.
///
/// `add` and `settle` by one thread at a time; all else by any.
class seals {
public:
  /// Null without `ring`. With one the directory is sealed from now on.
  /// `failed_precondition`: a key that it needs is missing or another one;
  /// `data_loss`: the note is gone or was changed.
  static result<std::unique_ptr<seals>> open(const data_dir& directory,
                                             const key_ring* ring);

  /// Has the ring's first key seal from now on. After an error, as those of
  /// `open` or of the disk, nothing has changed.
  result<void> add(const data_dir& directory, const key_ring& ring);
  /// Notes that all files are sealed with the newest key alone.
  result<void> settle(const data_dir& directory);

  /// Who keeps it counts as a user.
  std::shared_ptr<const keys_in_use> now() const;
  /// Any key that was in use in this process, or null: reads outlast changes.
  const sealing_key* find(std::string_view id) const;

  /// Makes all present users earlier ones, as each change of keys does.
  void turn();
  bool has_earlier_users() const;

  /// Values that compactions have sealed anew, and that they could not open.
  std::atomic<std::uint64_t> resealed{0}, unreadable{0};

private:
  seals(std::string salt, keys_in_use first);
  result<void> store(const data_dir& directory, keys_in_use next);
  void publish_locked(keys_in_use next);

  const std::string salt_;
  mutable std::mutex mutex_;
  std::shared_ptr<const keys_in_use> now_;
  std::vector<std::weak_ptr<const keys_in_use>> earlier_;
  std::map<std::string, sealing_key, std::less<>> known_;
};

/// With a value's key, the place that it is bound to. Part of the disk format.
enum class sealed_family : char { log = 'l', tables = 't' };

/// Seals and opens the values of one piece of work on one thread; without
/// `seals` it hands them through. Made before the read and kept until the write
/// is done. A view that it gives lasts until its next call.
class sealer {
public:
  sealer(const seals* all, sealed_family family)
      : all_(all), family_(family), in_use_(all ? all->now() : nullptr) {}

  bool is_on() const { return all_ != nullptr; }

  std::string_view seal(std::string_view key, std::string_view value) {
    return is_on() ? encrypt(key, value) : value;
  }
  /// Nothing if it was changed, belongs elsewhere, or is plain and may not be.
  std::optional<std::string_view> open(std::string_view key,
                                       std::string_view stored) {
    return is_on() ? decrypt(key, stored) : stored;
  }

private:
  std::string_view encrypt(std::string_view key, std::string_view value);
  std::optional<std::string_view> decrypt(std::string_view key,
                                          std::string_view stored);
  std::string_view place_of(std::string_view key);

  const seals* all_;
  sealed_family family_;
  std::shared_ptr<const keys_in_use> in_use_;
  std::string place_;
  std::string value_;
};

/// What is said of a value that does not open.
inline constexpr const char* broken_seal =
    "an encrypted value is corrupt or was tampered with";

} // namespace muster::storage
