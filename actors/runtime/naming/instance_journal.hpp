#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <unordered_set>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/fwd.hpp>
#include <caf/typed_actor.hpp>

#include "actors/api/handle_cell.hpp"
#include "actors/api/message_code.hpp"
#include "actors/api/service_directory.hpp"
#include "actors/core/distro/journal.hpp"
#include "actors/runtime/base/figures.hpp"

/// Lets ephemeral instances survive a restart. One actor journals the services'
/// views, and the next process serves them until the clients reconnect.
namespace muster::runtime {

struct node_context;

struct journal_settings {
  /// It must outlive the node. If null, no ephemeral instances are restored.
  distro::record_file* file = nullptr;
  /// After a longer downtime, the instances are not restored.
  milliseconds absence_max{3'600'000};
  /// The interval between writes. It grows if writing is slow, so that writing
  /// never takes more than a tenth of a core.
  milliseconds write_after{50};
  /// How often a liveness record is written when there are no other writes.
  milliseconds sign_every{10'000};
  /// The delay before a retry after an error.
  milliseconds retry_after{10'000};
};

/// Notifies the journal actor that there is something to write.
struct write_journal {};

using journal_actor = caf::typed_actor<caf::reacts_to<write_journal>>;

/// The state shared by the services and the journal actor. It uses a set
/// instead of messages, so that a burst of changes to a service is processed
/// once and a registration never waits for a thread to wake up. It is
/// thread-safe and must outlive those actors.
class shown_services {
public:
  explicit shown_services(const journal_settings& s) : settings(s) {}

  /// Records that a service published a view.
  void changed(const std::shared_ptr<api::service_slot>& slot);

  /// Starts journaling once the node serves. Until then the file stays as the
  /// last process left it, however often the node is started.
  void begin();
  bool has_begun() const noexcept { return begun_.load(); }

  /// Records since when, by the serving clock, the previous process's clients
  /// can reconnect. The journal actor calls this once the node serves.
  void opened(steady_time now) noexcept {
    auto expected = not_yet;
    open_since_.compare_exchange_strong(expected, now);
  }
  steady_time open_since() const noexcept { return open_since_.load(); }
  static constexpr steady_time not_yet = steady_time::max();

  std::vector<std::shared_ptr<api::service_slot>> take();

  const journal_settings settings;
  api::handle_cell<journal_actor> writer;
  /// The views already in the file. The first journal actor takes them.
  std::vector<naming::service_view_ptr> restored;

private:
  void wake() const;

  std::atomic<bool> begun_{false};
  std::atomic<steady_time> open_since_{not_yet};
  std::mutex mutex_;
  std::unordered_set<std::shared_ptr<api::service_slot>> changed_;
};

/// Reads the previous process's journal, unless it is too old. It blocks.
distro::remembered recall_instances(const journal_settings& settings,
                                    wall_time now);

/// Call this on a standalone node before its first actor starts. Its services
/// then list the restored instances, with their previous health, and wait for
/// the clients.
void show_recalled(const distro::remembered& recalled,
                   api::service_directory& services, shown_services& shown);

/// The actor is detached, because it writes files. It writes once more on exit.
journal_actor spawn_instance_journal(caf::actor_system& system,
                                     node_context& context,
                                     shown_services& shown,
                                     node_figures& stats);

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::write_journal)
