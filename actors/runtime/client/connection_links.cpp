#include "actors/runtime/client/connection.hpp"

// When it optimizes, GCC 12 takes the handle in a moved-from message for
// uninitialized. The member is value-initialized.
#ifndef __clang__
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#endif

/// How a connection finds the actors it leans on, and what it tells the
/// successor of one that died.
namespace muster::runtime {

namespace {

const error root_gone{errc::unavailable,
                      "the service registry is restarting; try again"};

/// Of no watch.
constexpr std::uint64_t unused_token = 1;

} // namespace

// -- services -----------------------------------------------------------------

connection::shared_service_key
connection::share_key(const service_key& key) const {
  if (const auto slot = node_.services.find(key.view()))
    return {api::shared_key(slot)};
  return {std::make_shared<const service_key>(key)};
}

void connection::begin_request(const service_key& key) {
  in_progress_.insert(&services_.use_of(key));
}

connection::service_use& connection::end_request(const service_key& key) {
  auto& use = services_.use_of(key);
  in_progress_.erase(in_progress_.find(&use));
  return use;
}

connection::subscription* connection::subscription_to(const service_key& key) {
  const auto* const use = services_.find_use(key);
  return use == nullptr ? nullptr : use->subscribed.get();
}

connection::service_links::hooks connection::service_hooks() {
  const auto open = [this](const service_key& key) {
    if (const auto slot = node_.services.find(key.view()))
      if (const auto actor = slot->actor()) {
        services_.opened(key, actor);
        return;
      }
    const auto root = node_.namespaces();
    if (!root) {
      services_.failed(key, root_gone);
      return;
    }
    self_->request(root, rules_.request_timeout, api::open_service{{}, key})
        .then(
            [this, key](const api::service_opened& o) {
              cancel_request_timer(self_);
              services_.replace_key({api::shared_key(o.slot)});
              services_.opened(key, o.slot->actor());
            },
            [this, key](const caf::error& e) {
              services_.failed(key, api::from_caf(e));
            });
  };
  return {.open = open,
          .wanted =
              [this](const service_key& key) {
                return in_progress_.contains(services_.find_use(key));
              },
          .redo =
              [this](const service_key& key, const api::service_actor& actor) {
                redo_service(key, actor);
              },
          .later =
              [this](const service_key& key, milliseconds wait) {
                self_->delayed_send(self_, wait, retry_link{key, {}, {}});
              },
          .now = [this] { return now(); },
          .store = [this](const service_key& key) { return share_key(key); }};
}

void connection::redo_service(const service_key& key,
                              const api::service_actor& actor) {
  const auto& use = services_.use_of(key);
  const auto again = [this, key](const caf::error& e) {
    const auto why = api::from_caf(e);
    spdlog::warn(
        "connection {}: cannot restore its state in service {}@@{}: {}",
        id_.view(), key.group, key.service, why.message);
    services_.redo_failed(key);
  };
  // What it refuses comes back as `publish_refused`.
  if (!use.instances.empty())
    caf::anon_send(actor, api::publish_instances{
                              {},
                              id_,
                              me().target,
                              {use.instances.begin(), use.instances.end()}});
  if (use.subscribed)
    self_
        ->request(actor, rules_.request_timeout,
                  api::watch_service{me(), use.subscribed->clusters})
        .then(
            [this, key](const naming::service_view_ptr& view) {
              service_seen(key, view);
            },
            again);
}

// -- config groups ------------------------------------------------------------

connection::group_links::hooks connection::group_hooks() {
  const auto open = [this](const config_key& group) {
    const auto root = node_.namespaces();
    if (!root) {
      groups_.failed(group, root_gone);
      return;
    }
    self_
        ->request(root, rules_.request_timeout,
                  api::open_config_group{{}, group.space, group.group})
        .then(
            [this, group](const api::config_group_actor& actor) {
              groups_.opened(group, actor);
            },
            [this, group](const caf::error& e) {
              groups_.failed(group, api::from_caf(e));
            });
  };
  return {.open = open,
          .redo =
              [this](const config_key& group,
                     const api::config_group_actor& actor) {
                redo_group(group, actor);
              },
          .later =
              [this](const config_key& group, milliseconds wait) {
                self_->delayed_send(self_, wait, retry_link{{}, group, {}});
              },
          .now = [this] { return now(); },
          .store = std::identity{}};
}

/// What changed while nobody told us is not known: every name is pushed, and
/// the client compares.
void connection::redo_group(const config_key& group,
                            const api::config_group_actor& actor) {
  std::vector<std::string> ids;
  for (const auto& each : groups_.use_of(group).data_ids)
    ids.push_back(each.first);
  if (ids.empty())
    return;
  self_
      ->request(actor, rules_.request_timeout,
                api::watch_configs{me(), std::move(ids)})
      .then(
          [this, group](const api::done&) {
            for (const auto& [id, md5] : groups_.use_of(group).data_ids)
              push_config({group.space, group.group, id});
          },
          [this, group](const caf::error&) { groups_.redo_failed(group); });
}

// -- namespaces ---------------------------------------------------------------

connection::space_links::hooks connection::space_hooks() {
  const auto open = [this](const std::string& space) {
    const auto root = node_.namespaces();
    if (!root) {
      space_links_.failed(space, root_gone);
      return;
    }
    // A request without an effect, which makes the namespace's actor exist.
    self_
        ->request(root, rules_.request_timeout,
                  api::unwatch_names{{me().target, unused_token}, {}, space})
        .then(
            [this, space](const api::done&) {
              space_links_.opened(space, node_.owners.space(space));
            },
            [this, space](const caf::error& e) {
              space_links_.failed(space, api::from_caf(e));
            });
  };
  return {.open = open,
          .wanted =
              [this](const std::string& space) {
                return watches_any(api::name_kind::config, space)
                       || watches_any(api::name_kind::service, space);
              },
          .redo = [this](const std::string& space,
                         const caf::actor& actor) { redo_space(space, actor); },
          .later =
              [this](const std::string& space, milliseconds wait) {
                self_->delayed_send(self_, wait, retry_link{{}, {}, space});
              },
          .now = [this] { return now(); },
          .store = std::identity{}};
}

/// What came and went meanwhile is not known here; clients synchronise their
/// fuzzy watches anew every few minutes.
void connection::redo_space(const std::string& space, const caf::actor& actor) {
  for (const auto kind : {api::name_kind::config, api::name_kind::service})
    if (watches_any(kind, space))
      self_
          ->request(actor, rules_.request_timeout,
                    api::watch_names{me(), kind, space})
          .then([](const api::done&) {},
                [this, space](const caf::error&) {
                  space_links_.redo_failed(space);
                });
}

// -- all ----------------------------------------------------------------------

void connection::retry(const retry_link& m) {
  if (m.service)
    services_.retry(*m.service);
  if (m.group)
    groups_.retry(*m.group);
  if (m.space)
    space_links_.retry(*m.space);
}

void connection::on_down(const caf::down_msg& m) {
  if (!services_.on_down(m.source) && !groups_.on_down(m.source))
    space_links_.on_down(m.source);
}

} // namespace muster::runtime

#ifndef __clang__
#pragma GCC diagnostic pop
#endif
