#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/api/connection.hpp"
#include "protocols/apis/nacos/codec/listening.hpp"
#include "protocols/base/limits/keyed_table.hpp"

namespace muster::nacos {

struct topology_parts;

/// Finds the clients that watch configs or services on this node. Long polls
/// register here; streams track their own watches. Shared and thread-safe.
class watchers {
public:
  /// It is immutable once registered, so a survey can read it on any thread.
  struct poll {
    std::string ip;
    std::string text; ///< the request's list, which `items` refers to
    std::vector<listened> items;
    /// What gray rules can ask about; null for most clients.
    std::unique_ptr<const api::client_info> labels;
  };
  using poll_ptr = std::shared_ptr<const poll>;

  /// Registers a poll for its lifetime.
  class entry {
  public:
    /// `in` may be null.
    entry(watchers* in, const poll_ptr& held) : in_(in), held_(held.get()) {
      if (in_)
        in_->polls_.update(held_, [&held](auto& slot) { slot = held; });
    }
    ~entry() {
      if (in_)
        in_->polls_.update(held_, [](auto& slot) { slot.reset(); });
    }
    entry(const entry&) = delete;
    entry& operator=(const entry&) = delete;

  private:
    watchers* const in_;
    const poll* const held_;
  };

  explicit watchers(std::shared_ptr<const topology_parts> of_streams)
      : topology_(std::move(of_streams)) {}

  const topology_parts& topology() const noexcept { return *topology_; }

  std::vector<poll_ptr> polls() const {
    std::vector<poll_ptr> all;
    polls_.for_each([&all](const poll_ptr& each) { all.push_back(each); });
    return all;
  }

private:
  const std::shared_ptr<const topology_parts> topology_;
  /// The listeners limit the number of held requests.
  common::keyed_table<const poll*, poll_ptr> polls_{common::no_eviction};
};

} // namespace muster::nacos
