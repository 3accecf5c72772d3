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

#include "actors/support/sealing/keys.hpp"
#include "storage/rocksdb/data_dir.hpp"

/// Encryption at rest for RocksDB values. To seal a value is to encrypt it.
namespace muster::storage {

using sealing::key_ring;
using sealing::named_key;
using sealing::sealing_key;

/// The keys that values in a directory's files may be sealed with.
struct keys_in_use {
  /// The first key seals new values.
  std::vector<sealing_key> keys;
  bool plain_too = false;

  bool is_settled() const { return keys.size() == 1 && !plain_too; }
};

/// The keys of one data directory. Its SEALS note lists those in use. A key is
/// added before it seals anything and removed after its last value, so after a
/// crash at any point the note covers all files.
///
/// Only one thread at a time may call `add` and `settle`. The other functions
/// can be called on any thread.
class seals {
public:
  /// Returns null without `ring`. With a ring, the directory is sealed from now
  /// on. Fails with `failed_precondition` if a required key is missing or
  /// different, and with `data_loss` if the note is missing or was modified.
  static result<std::unique_ptr<seals>> open(const data_dir& directory,
                                             const key_ring* ring);

  /// Makes the ring's first key seal new values. It fails like `open` or with a
  /// disk error, and then changes nothing.
  result<void> add(const data_dir& directory, const key_ring& ring);
  /// Records that all files are sealed with only the newest key.
  result<void> settle(const data_dir& directory);

  /// The caller counts as a user of these keys while it holds the result.
  std::shared_ptr<const keys_in_use> now() const;
  /// Finds any key that this process has used, because reads can outlast a key
  /// change. Returns null if there is none.
  const sealing_key* find(std::string_view id) const;

  /// Marks all current users as earlier users, as every key change does.
  void turn();
  bool has_earlier_users() const;

  /// How many values compactions have re-encrypted, and failed to decrypt.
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

/// A value is bound to this and its key. It is part of the disk format.
enum class sealed_family : char { log = 'l', tables = 't' };

/// Seals and opens the values of one operation on one thread. Without `seals`,
/// it passes them through. Create it before the read and keep it until the
/// write is done. A returned view is valid until the next call.
class sealer {
public:
  sealer(const seals* all, sealed_family family)
      : all_(all), family_(family), in_use_(all ? all->now() : nullptr) {}

  bool is_on() const { return all_ != nullptr; }

  std::string_view seal(std::string_view key, std::string_view value) {
    return is_on() ? encrypt(key, value) : value;
  }
  /// Returns nullopt if the value was modified, belongs elsewhere, or is plain
  /// when that is not allowed.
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

/// The error message for a value that cannot be decrypted.
inline constexpr const char* broken_seal =
    "an encrypted value is corrupt or was tampered with";

} // namespace muster::storage
