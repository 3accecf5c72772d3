#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/apis/xds/protocol/name_set.hpp"
#include "protocols/apis/xds/protocol/resources.hpp"

/// A subscription to one xDS resource type. Pure; used by its stream's thread.
namespace muster::xds {

enum class stream_mode : std::uint8_t { state_of_the_world, delta };

/// A request of either mode. The views are valid while it is handled.
struct request {
  resource_type type = resource_type::cluster;
  std::string_view nonce = {};
  /// The client's reason if the request is a NACK.
  std::optional<std::string_view> rejection = {};
  /// All names of the subscription, or in delta mode the added ones.
  std::vector<std::string_view> names = {};
  /// `names` is left empty, because it would be the subscription's own.
  bool repeats_names = false;
  // These two are for delta mode.
  std::vector<std::string_view> removed_names = {};
  std::vector<std::pair<std::string_view, std::string_view>> initial_versions =
      {};
};

/// The views are valid during the call of the sink.
struct response {
  resource_type type = resource_type::cluster;
  std::uint64_t nonce = 0;
  std::uint64_t version = 0;
  std::vector<resource> resources = {};
  std::vector<std::string_view> removed = {}; ///< only in delta mode
};
using response_sink = std::function<void(const response&)>;

/// Views in order of precedence: a name has the first resource that one of them
/// has for it. The trailing ones may be null.
using view_layers = std::array<view_ptr, 3>;

/// What the client has accepted or rejected, as shown to operators.
struct subscription_status {
  struct nack {
    std::uint64_t version = 0;
    std::string message;
    steady_time at;
  };
  std::optional<std::uint64_t> sent_version;
  std::optional<std::uint64_t> acked_version;
  std::unique_ptr<nack> last_nack;
  bool is_rejected = false; ///< the newest reply was a NACK
  bool is_resumed = false;  ///< it had resources from an earlier stream
};

/// What a request turned out to be.
enum class reply_kind : std::uint8_t { none, ack, nack, repeated_nack };

/// Knows what a client has, as the views that it was last brought up to date
/// with. It stores no version per resource, so its size does not depend on the
/// registry. At most one response is unacknowledged; later changes merge.
class subscription {
public:
  subscription(resource_type type, stream_mode mode) noexcept
      : type_(type), mode_(mode) {}

  result<reply_kind> on_request(const request& from, name_pool& pool,
                                steady_time now);
  /// Applies the delta requests since the last call, all at once.
  result<void> apply_edits(name_pool& pool);

  struct sync_input {
    const view_layers& wanted;
    /// Not older than any other view; it knows how they all differ from it.
    const resource_view& latest;
    std::size_t response_bytes_max;
    std::uint64_t& last_nonce;
    steady_time now;
    const response_sink& send;
    /// Gets the names of the new and changed clusters. May be null.
    subscription* endpoints;
  };
  /// Sends the difference between what the client has and `wanted`, if there is
  /// one and no response is unacknowledged.
  void sync(const sync_input& in);

  /// Whether the client asks by name for something that `before` has and
  /// `after` lacks.
  bool names_removed(const view_ptr& before, const view_ptr& after,
                     const resource_view& latest) const;

  /// The names that the client has been sent, and that may differ between the
  /// two views.
  std::vector<std::string_view>
  sent_names_changed(const view_ptr& before, const view_ptr& after,
                     const resource_view& latest) const;
  /// Sends resources that are in no view, each once and only if no response is
  /// unacknowledged. They stand until `end_previews`.
  void send_previews(std::vector<resource> previews, const sync_input& in);
  void end_previews();
  /// Sends a wildcard's resources again if the client rejected them by then.
  void repeat_if_rejected(steady_time before);

  bool includes(std::string_view name) const noexcept;
  bool is_active() const noexcept { return names_ != nullptr; }
  bool is_wildcard() const noexcept { return is_wildcard_; }
  std::size_t name_count() const noexcept;
  bool has_names(std::span<const std::string_view> names) const noexcept {
    return is_active() && names_->is_repeated_by(names);
  }
  /// When the unacknowledged response was sent, if there is one.
  std::optional<steady_time> waiting_since() const noexcept { return sent_at_; }
  /// Whether a part of the last difference did not fit into its response.
  bool has_backlog() const noexcept { return is_active() && !forced_.empty(); }
  const subscription_status& status() const noexcept { return status_; }

private:
  using name_list = std::set<std::string, std::less<>>;
  struct difference;

  reply_kind on_reply(const request& from, steady_time now);
  result<void> replace_names(const request& from, name_pool& pool);
  result<void> edit_names(const request& from, name_pool& pool);
  void force(std::string_view name);
  void force_all();
  encoded_ptr look_up(const view_layers& in, std::string_view name) const;
  void add_candidates(const view_layers& of, const resource_view& latest,
                      std::vector<std::string_view>& out) const;
  std::vector<resource> everything(const sync_input& in) const;
  difference compare(const sync_input& in, const name_list& forced) const;
  difference compare_with_client(const sync_input& in,
                                 const name_list& forced) const;
  response partial_response(difference found, std::size_t bytes_max);
  void send(response out, const sync_input& in);

  const resource_type type_;
  const stream_mode mode_;
  bool is_wildcard_ = false;
  /// After a name, an empty list no longer means a wildcard.
  bool has_named_ = false;
  name_set_ptr names_; ///< null before the first request
  /// Delta changes that `names_` lacks; true subscribes.
  std::map<std::string, bool, std::less<>> edits_;

  view_layers synced_;
  /// These are sent even if they have not changed.
  name_list forced_;
  bool forces_all_ = false;
  name_list previewed_;
  /// What a delta client had when it connected, until the first `sync`.
  std::map<std::string, std::string, std::less<>> initial_versions_;

  std::uint64_t nonce_ = 0;
  std::optional<steady_time> sent_at_;
  subscription_status status_;
};

} // namespace muster::xds
