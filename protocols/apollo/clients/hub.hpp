#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "actors/core/model/apply.hpp"
#include "muster/apollo.pb.h"

/// Polls that are held, and the notices that end them.
namespace muster::apollo {

/// Each io thread keeps its own polls, so they need no lock, and a notice is
/// one post to each thread however many wait for it.
class hub : public std::enable_shared_from_this<hub> {
public:
  class poll;
  using notice_ptr = std::shared_ptr<const pb::apollo::Notice>;

  explicit hub(const std::vector<boost::asio::io_context*>& threads);

  /// Any thread. After a row that is no notice all have to look again.
  void hear(const model::row_changed& row);
  std::size_t held() const;

private:
  /// With the place of the name among the poll's.
  using audience = std::unordered_map<poll*, std::size_t>;
  using audiences = std::map<std::string, audience>;
  struct lane {
    boost::asio::io_context* io = nullptr;
    audiences by_name;
    std::atomic<std::size_t> polls{0};
    std::mutex lock;              ///< for `mail`
    std::vector<notice_ptr> mail; ///< null: all have to look again
  };

  lane& lane_here();
  static void deliver(lane& to);

  std::deque<lane> lanes_;
};

/// One request's place at the hub. Made and used on an io thread.
class hub::poll {
public:
  struct name {
    std::string asked;       ///< as the client spells it, without `.properties`
    std::int64_t known = 0;  ///< the client's id
    std::uint64_t above = 0; ///< notices up to this one are no news
    std::string public_owner = {};
    audiences::iterator at = {};
  };

  poll(hub& at, const std::string& env, const std::string& app,
       const std::string& cluster, const std::string& data_center,
       std::vector<name> wanted);
  ~poll();
  poll(const poll&) = delete;
  poll& operator=(const poll&) = delete;

  std::vector<name> names;
  /// Cancelled when the poll is rung.
  boost::asio::steady_timer bell;
  bool is_rung = false;
  /// What it was rung for. Null: only the tables can say whether there is news.
  notice_ptr news;
  std::size_t news_of = 0; ///< among `names`

private:
  friend hub;
  void offer(const notice_ptr& what, std::size_t of);

  lane& lane_;
  const std::string app_, cluster_, data_center_;
};

} // namespace muster::apollo
