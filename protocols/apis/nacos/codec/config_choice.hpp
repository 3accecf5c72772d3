#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/config/choose.hpp"
#include "actors/core/model/snapshot.hpp"
#include "protocols/frontend/store/rollout_readers.hpp"

namespace muster::api {
struct client_info;
}
namespace muster::http {
class request;
}

/// Which version of a config a client is served: the core's choice with Nacos'
/// names for it. It records the readers of a staged rollout. Any thread.
namespace muster::nacos {

inline constexpr std::string_view beta_gray_name = "beta";
/// A tag's gray is called `tag_<tag>`.
inline constexpr std::string_view tag_gray_prefix = "tag_";

/// What a client says of itself.
struct client_labels {
  std::string_view source_ip;
  /// The tag it asked for by name: without such a gray there is no answer, and
  /// no other labels than address and tag count.
  std::string_view asked_tag;
  /// The tag it carries along (`Vipserver-Tag`): else the formal version.
  std::string_view own_tag;
  /// Its label of that name, for rules over labels; empty if it has none.
  std::function<std::string_view(std::string_view)> value_of = {};
  std::function<std::string_view(std::string_view)> value_in_any_case = {};
  std::string_view connection = {}; ///< empty for HTTP
  const http::request* request = nullptr; ///< null for gRPC
  const api::client_info* client = nullptr; ///< null for HTTP
  bool has_listened = false; ///< the stream, to any config
  /// Set while a long poll is held: it listens to the rollouts that it meets.
  frontend::listener_marks* marks = nullptr;
};

/// Both refer to their first argument, which has to outlive them.
client_labels labels_of(const http::request& request,
                        std::string_view asked_tag = {});
client_labels labels_of(const api::client_info& client,
                        std::string_view asked_tag, std::string_view own_tag);

/// The headers that gray rules can ask about, in the form that a stream has.
/// Null if the request has none.
std::unique_ptr<api::client_info> declared_labels(const http::request& request);
std::pair<std::string, std::string> as_stream_label(std::string_view name,
                                                    std::string_view value);
/// The stream's `Vipserver-Tag`.
std::string_view carried_tag(const api::client_info& client);

/// Views into the snapshot, valid while that lives.
struct chosen_version {
  const config_version* body = nullptr; ///< null: nothing for this client
  const gray_version* gray = nullptr;   ///< null: the formal version

  bool beta() const noexcept;
  bool tagged() const noexcept;
};

/// Grays by priority, the first that matches wins. `snapshot` may be null.
chosen_version choose_version(const config_snapshot* snapshot,
                              const client_labels& labels);

/// The same choice, without recording a reader.
config::choice preview_choice(const config_snapshot* snapshot,
                              const client_labels& labels);

/// Whether the client would get a version with this MD5, which is empty for
/// none. Without `held`, it is never current.
bool is_current(const config_snapshot* snapshot, const client_labels& labels,
                std::optional<std::string_view> held);

/// The type clients are told: the formal version's if there is one (a gray
/// published without type does not change it), `text` if none is stored.
std::string_view type_of(const config_snapshot& snapshot,
                         const chosen_version& chosen) noexcept;

} // namespace muster::nacos
