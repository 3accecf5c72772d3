#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "muster/apollo.pb.h"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster::apollo {

/// An Apollo client's pending long poll: selects the release notifications
/// (notices) for its namespaces. Owned by its request, on that event loop.
class held_poll final : public frontend::watcher {
public:
  struct name {
    std::string asked;       ///< as the client spells it, without `.properties`
    std::int64_t known = 0;  ///< the client's id
    std::uint64_t above = 0; ///< notices up to this one are ignored
    std::string public_owner = {};
  };

  /// `requested` has each name once, letter case ignored.
  held_poll(std::shared_ptr<frontend::watch_group> polls,
            const std::string& env, std::string app, std::string cluster,
            std::string data_center, std::vector<name> requested);

  std::vector<name> names;
  /// A notice concerned this poll since the tables were last read.
  bool is_notified = false;
  /// That notice, if it can be the response. Null: the tables must be read.
  std::shared_ptr<const pb::apollo::Notice> notice;
  std::size_t notice_of = 0; ///< index in `names`

private:
  void on_change(const frontend::row_change& change, std::size_t of) override;

  const std::string app_, cluster_, data_center_;
};

} // namespace muster::apollo
