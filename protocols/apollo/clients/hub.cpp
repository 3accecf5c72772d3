#include "protocols/apollo/clients/hub.hpp"

#include <algorithm>
#include <utility>

#include <boost/asio/post.hpp>

#include "actors/core/base/invariant.hpp"
#include "actors/core/model/apollo/names.hpp"
#include "actors/core/model/apollo/numbers.hpp"
#include "actors/core/model/table.hpp"
#include "protocols/common/calls/actor_bridge.hpp"
#include "protocols/common/text/words.hpp"

namespace muster::apollo {

namespace {

using common::same_letters;
using model::apollo::lower;

/// Notices that a thread has not got to; with more its polls look again.
constexpr std::size_t mail_max = 4'096;

/// Any name but the one that every application has may become a public one
/// while a poll is held, so who wants it listens to all applications.
std::string audience_key(const std::string& env, const std::string& app,
                         const std::string& name) {
  const bool is_own = same_letters(name, model::apollo::default_namespace);
  return lower(key_codec::encode(env, name, is_own ? app : std::string()));
}

/// A snapshot tells keys only: such a notice has no id, and may be anybody's.
hub::notice_ptr notice_in(const model::row_changed& row) {
  if (row.table != model::apollo::notice_table)
    return nullptr;
  auto out = std::make_shared<pb::apollo::Notice>();
  if (row.record && !row.removed && out->ParseFromString(*row.record))
    return out;
  out->set_id(0);
  out->set_is_public(true);
  auto& at = *out->mutable_place();
  return key_codec::decode(row.key, *at.mutable_app(), *at.mutable_env(),
                           *at.mutable_cluster(), *at.mutable_name())
             ? out
             : nullptr;
}

} // namespace

hub::hub(const std::vector<boost::asio::io_context*>& threads) {
  for (auto* io : threads)
    lanes_.emplace_back().io = io;
}

std::size_t hub::held() const {
  std::size_t sum = 0;
  for (const auto& one : lanes_)
    sum += one.polls;
  return sum;
}

void hub::hear(const model::row_changed& row) {
  const auto what = notice_in(row);
  for (auto& one : lanes_) {
    // A poll that comes later reads tables that have the row.
    if (one.polls == 0)
      continue;
    const std::lock_guard held(one.lock);
    if (one.mail.empty())
      boost::asio::post(*one.io,
                        [alive = shared_from_this(), &one] { deliver(one); });
    if (one.mail.size() < mail_max)
      one.mail.push_back(what);
    else
      one.mail.assign(1, nullptr);
  }
}

void hub::deliver(lane& to) {
  std::vector<notice_ptr> mail;
  {
    const std::lock_guard held(to.lock);
    mail.swap(to.mail);
  }
  for (const auto& what : mail) {
    const auto offer_to = [&what](const audience& all) {
      for (const auto& [one, of] : all)
        one->offer(what, of);
    };
    if (!what) {
      for (const auto& [key, all] : to.by_name)
        offer_to(all);
      return;
    }
    const auto& at = what->place();
    const auto all =
        to.by_name.find(audience_key(at.env(), at.app(), at.name()));
    if (all != to.by_name.end())
      offer_to(all->second);
  }
}

hub::lane& hub::lane_here() {
  const auto found =
      std::ranges::find(lanes_, &common::actor_bridge::here().io(), &lane::io);
  MUSTER_INVARIANT(found != lanes_.end(), "a poll is on a thread of the hub");
  return *found;
}

hub::poll::poll(hub& at, const std::string& env, const std::string& app,
                const std::string& cluster, const std::string& data_center,
                std::vector<name> wanted)
    : names(std::move(wanted)), bell(common::actor_bridge::here().io()),
      lane_(at.lane_here()), app_(app), cluster_(cluster),
      data_center_(data_center) {
  ++lane_.polls;
  for (std::size_t n = 0; n < names.size(); ++n) {
    names[n].at =
        lane_.by_name.try_emplace(audience_key(env, app, names[n].asked)).first;
    const bool is_new = names[n].at->second.emplace(this, n).second;
    MUSTER_INVARIANT(is_new, "a poll has each name once");
  }
}

hub::poll::~poll() {
  for (const auto& one : names) {
    one.at->second.erase(this);
    if (one.at->second.empty())
      lane_.by_name.erase(one.at);
  }
  --lane_.polls;
}

void hub::poll::offer(const notice_ptr& what, std::size_t of) {
  if (is_rung)
    return;
  if (what) {
    const auto& at = what->place();
    const bool is_read = same_letters(at.app(), app_)
                         || same_letters(at.app(), names[of].public_owner);
    const bool is_tried = same_letters(at.cluster(), cluster_)
                          || same_letters(at.cluster(), data_center_)
                          || at.cluster() == model::apollo::default_cluster;
    if (!is_tried || !(is_read || what->is_public())
        || (what->id() != 0 && what->id() <= names[of].above))
      return;
    if (is_read && what->id() != 0) {
      news = what;
      news_of = of;
    }
  }
  is_rung = true;
  bell.cancel();
}

} // namespace muster::apollo
