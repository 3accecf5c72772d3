#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/apis/k8s/client/api_request.hpp"
#include "protocols/apis/k8s/client/collection.hpp"

namespace muster::k8s {

struct watched_objects {
  std::string path; ///< of the list, such as `/api/v1/services`
  std::string label_selector = {};
  std::string fallback_path = {}; ///< used if `path` is not found
  bool is_metadata_only = false;
  /// Small enough that a page of the largest objects stays within the limit.
  unsigned page_size = 500;
};

/// Kubernetes' list-and-watch state machine. Pure; owned by a `follower`.
class watch_state {
public:
  watch_state(watched_objects objects, object_store& into, std::uint64_t seed)
      : what_(std::move(objects)), into_(into), random_(seed) {}

  bool is_watching() const noexcept { return is_watching_; }
  /// The next page of the list, or else the watch.
  api_request next_request();
  void start_list();

  /// Stages a page. Like `object_store::stage`, it may run on another thread.
  result<void> read_page(std::string_view body);
  /// Follows a successful `read_page`. Returns true if the list is complete.
  bool end_page();

  struct progress {
    bool has_changes = false;
    /// The status of an ERROR event, which ends the watch.
    unsigned status = 0;
    std::string failure = {};
  };
  /// Applies the complete lines at the start of `received`, and removes them.
  progress read_events(std::string& received);

  /// Returns how long to wait before the next request. `status` is 0 if there
  /// was no response.
  milliseconds on_failure(unsigned status, std::string_view retry_after = {});
  /// A watch has lasted for a while, so the next failure is the first.
  void on_stable() noexcept {
    failures_ = 0;
    has_restarted_ = false;
  }

private:
  std::uint64_t random_below(std::uint64_t limit);
  void read_event(std::string_view line, progress& out);

  watched_objects what_;
  object_store& into_;
  std::uint64_t random_;
  bool is_watching_ = false;
  std::string version_; ///< opaque
  std::string next_page_;
  std::size_t searched_ = 0; ///< bytes of an incomplete line
  unsigned failures_ = 0;
  bool has_restarted_ = false; ///< at once, since the last stable watch
};

} // namespace muster::k8s
