#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/model/keys.hpp"
#include "actors/core/naming/publication.hpp"

/// Keeps the registrations (publications) of ephemeral service instances across
/// a process restart, so that a node serves them from its first response on.
namespace muster::distro {

/// Records on disk that are never synced. They survive a process crash, but a
/// power failure loses the last half minute or more. storage/journal implements
/// it. Only one thread may use it at a time.
class record_file {
public:
  virtual ~record_file() = default;

  /// Reads all complete records, oldest first, and skips corrupt ones.
  virtual void read(const std::function<void(std::string_view)>& each) = 0;

  /// The record is written no later than the next `flush`. It must not exceed
  /// `record_max`.
  virtual void add(std::string_view record) = 0;

  /// The records added from now on replace all existing ones atomically at the
  /// next `flush`.
  virtual void start_over() = 0;

  /// After an error, all records are lost and their space is freed. Only
  /// `start_over` recovers from that.
  virtual result<void> flush() = 0;

  static constexpr std::size_t record_max = std::size_t{32} << 20U;
};

/// The state of an earlier process when it ended.
struct remembered {
  std::vector<naming::publication_ptr> publications;
  /// When it was last alive, in milliseconds since 1970, or 0 if unknown.
  std::uint64_t until = 0;
};

/// Reads what `journal` wrote, and skips records that do not parse.
remembered read_journal(record_file& file);

/// Returns the service views that a standalone node's readers saw for these
/// publications. They have no versions, because this process did not publish
/// them.
std::vector<naming::service_view_ptr>
views_of(const std::vector<naming::publication_ptr>& all);

/// Returns the changes between two views of a service, as current publications
/// and removals. A null view has no instances.
std::vector<naming::publication_ptr>
difference(const naming::service_view* before, const naming::service_view* now);

/// Records the instances of services. It keeps the views as of the last record,
/// sharing their content with the services, so that a heartbeat or
/// re-registration that changes nothing writes nothing. One actor owns it; it
/// is not thread-safe.
class journal {
public:
  struct limits {
    /// The file is rewritten once it has this many instance records per live
    /// instance, plus `spare`.
    std::size_t written_per_instance = 3;
    std::size_t spare = 10'000;
  };

  explicit journal(record_file& file, const limits& l)
      : file_(file), limits_(l) {}

  /// Notes that the file already contains this view.
  void found(naming::service_view_ptr view);

  /// Records the service's new view. Null means that the service is gone.
  void update(const service_key& key, naming::service_view_ptr view);

  /// Passes the changes and a liveness timestamp to the operating system. After
  /// an error, the next flush rewrites everything.
  result<void> flush(wall_time now);

  /// Makes the next `flush` rewrite everything.
  void start_over() { fresh_ = true; }

  /// The number of ephemeral instances.
  std::size_t instances() const noexcept { return instances_; }

private:
  void keep(naming::service_view_ptr view);
  void forget(const key_view& key);
  void write(const naming::publication& p);
  bool is_wasteful() const noexcept;

  record_file& file_;
  const limits limits_;
  /// Services with ephemeral instances. The keys are views into the values.
  std::unordered_map<key_view, naming::service_view_ptr, key_hash, key_equal>
      known_;
  std::vector<naming::publication_ptr> changes_;
  std::size_t instances_ = 0;
  std::size_t written_ = 0; ///< instances and removals in the current file
  bool fresh_ = false;
};

} // namespace muster::distro
