#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/federation/entries.hpp"

/// The protocol that replicates configs and services between datacenters. No
/// I/O. Each object has one owner and is used on one thread.
///
/// The stream carries states and not operations, so an entry can be sent twice,
/// and many changes of one key are sent once. A follower resumes from a cursor.
/// If that is of no use, both sides compare checksums, and the buckets that
/// differ are sent whole.
namespace muster::federation {

/// Both sides use the lower of their versions, if that is not too old.
inline constexpr std::uint32_t protocol_version = 1;
inline constexpr std::uint32_t oldest_protocol_version = 1;

inline constexpr std::size_t bucket_count = 4'096;

/// The keys that have changed on one node, each at its last change.
class journal {
public:
  /// `id` must differ from that of every other journal.
  journal(std::uint64_t id, std::size_t keys_max)
      : id_(id), keys_max_(keys_max) {}

  /// Beyond `keys_max`, this forgets the oldest key.
  void note(const std::string& key);
  /// For when it is unknown what has changed: no earlier cursor is covered.
  void forget_all();

  wire::Cursor head() const;
  /// Whether it has all changes after the cursor.
  bool covers(const wire::Cursor& from) const;
  /// Returns up to `most` keys after a covered cursor, and advances that.
  std::vector<std::string> take(wire::Cursor& from, std::size_t most) const;

private:
  const std::uint64_t id_;
  const std::size_t keys_max_;
  std::uint64_t last_ = 0;
  std::uint64_t forgotten_ = 0;
  std::map<std::string, std::uint64_t> sequences_;
  std::map<std::uint64_t, const std::string*> keys_; ///< into `sequences_`
};

/// The exporting side of one stream.
class sender {
public:
  /// The owner reads the entries of `keys` as they are now, and sends them in
  /// one or more batches. `first` and `last` have the fields of these two.
  struct step {
    std::vector<std::string> keys = {};
    wire::Batch first = {};
    wire::Batch last = {};
  };

  explicit sender(wire::Cursor from) : cursor_(std::move(from)) {}
  /// Compares. `from` must have been the journal's head before `own` was read.
  /// Keys with the digest 0 are sent too, if their bucket differs.
  sender(wire::Cursor from, const listing& own, const wire::Follow& theirs);

  /// Returns nullopt if the follower must compare.
  std::optional<step> next(const journal& changes, std::size_t keys_max);

private:
  wire::Cursor cursor_;
  std::optional<std::vector<std::uint32_t>> unreported_buckets_;
  /// What the comparison has yet to send; nullopt after it.
  std::optional<std::deque<std::string>> unsent_;
};

/// The following side of one stream.
class receiver {
public:
  /// The owner stores all entries, and only then the cursor.
  struct work {
    std::map<std::string, wire::Entry> entries = {};
    /// The entries that are removals only because a comparison lacked them.
    std::set<std::string> absent = {};
    std::optional<wire::Cursor> cursor = {};
    bool ends_comparison = false;
    bool is_current = false;
  };

  /// Adds the checksums of the stored copy to the request.
  void compare(listing stored, wire::Follow& request);
  /// Batches merge until `take`.
  void add(wire::Batch batch);
  work take() { return std::exchange(due_, {}); }

private:
  /// During a comparison: the stored keys that the sender has not confirmed.
  listing unconfirmed_;
  work due_;
};

} // namespace muster::federation
