#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <tuple>
#include <vector>

#include <caf/actor_clock.hpp>

namespace muster::scheduling {

/// The timeouts and delayed messages of all actors. CAF's own clock wakes its
/// thread for each timer that is set or canceled. This one wakes it only when a
/// timer is due. It is thread-safe.
class timer_queue final : public caf::actor_clock {
public:
  using action = std::move_only_function<void()>;

  /// Fires timers on the calling thread until `stop` is called.
  void run();
  void stop();

  void call_at(time_point due, action fire);

  void set_ordinary_timeout(time_point due, caf::abstract_actor* self,
                            caf::atom_value type, std::uint64_t id) override;
  void set_multi_timeout(time_point due, caf::abstract_actor* self,
                         caf::atom_value type, std::uint64_t id) override;
  void set_request_timeout(time_point due, caf::abstract_actor* self,
                           caf::message_id id) override;
  void cancel_ordinary_timeout(caf::abstract_actor* self,
                               caf::atom_value type) override;
  void cancel_request_timeout(caf::abstract_actor* self,
                              caf::message_id id) override;
  void cancel_timeouts(caf::abstract_actor* self) override;
  void schedule_message(time_point due, caf::strong_actor_ptr receiver,
                        caf::mailbox_element_ptr content) override;
  void schedule_message(time_point due, caf::group target,
                        caf::strong_actor_ptr sender,
                        caf::message content) override;
  void cancel_all() override;

private:
  enum class kind : std::uint8_t { ordinary, multi, request };
  /// Identifies a timer that can be canceled.
  using name = std::tuple<caf::actor_id, kind, std::uint64_t>;
  struct timer {
    action fire;
    std::optional<name> named;
  };
  using schedule = std::multimap<time_point, timer>;

  void add(time_point due, timer made);
  void cancel(const name& first, const name& last);
  std::vector<action> take_due(time_point now);

  /// Actions are never run or destroyed under it: either can end an actor,
  /// which then cancels its timers.
  std::mutex mutex_;
  std::condition_variable changed_;
  schedule timers_;
  std::map<name, schedule::iterator> by_name_;
  /// When the thread wakes by itself, or the minimum while it is awake.
  time_point sleeps_until_ = time_point::min();
  std::uint64_t multi_count_ = 0;
  bool is_stopped_ = false;
};

} // namespace muster::scheduling
