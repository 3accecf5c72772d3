#include "actors/core/distro/journal.hpp"

#include <algorithm>
#include <functional>
#include <memory>
#include <unordered_set>
#include <utility>

#include "actors/core/distro/table.hpp"
#include "actors/core/distro/wire.hpp"
#include "actors/core/model/cached_key_hash.hpp"
#include "muster/journal.pb.h"

namespace muster::distro {

using naming::hosted_instance;
using naming::hosted_ptr;
using naming::service_view;
using naming::service_view_ptr;

namespace {

/// The origin for a standalone node's instances, which have no use for one.
constexpr naming::origin no_origin{1, {node_id{1}, 1}, false};

const naming::origin& origin_of(const hosted_instance& host) {
  return host.from ? *host.from : no_origin;
}

bool is_same(const hosted_instance& a, const hosted_instance& b) {
  return a.client_id == b.client_id
         && (a.registered == b.registered || *a.registered == *b.registered)
         && health_of(a) == health_of(b) && origin_of(a) == origin_of(b);
}

struct host_differences {
  /// Clients with an instance that came, went or changed.
  std::unordered_set<std::string_view> clients;
  /// The hosts that the earlier view does not share.
  std::vector<hosted_ptr> fresh;
};

host_differences compare_hosts(const naming::host_list& before,
                               const naming::host_list& now) {
  host_differences out;
  now.compare_with(before, naming::stands_before,
                   [&](const hosted_ptr* was, const hosted_ptr* is) {
                     if (was && is && *was == *is)
                       return;
                     const bool was_own = was && (*was)->is_own();
                     const bool is_own = is && (*is)->is_own();
                     if (is_own)
                       out.fresh.push_back(*is);
                     if (was_own && is_own && is_same(**was, **is))
                       return;
                     if (was_own || is_own)
                       out.clients.insert((*(is_own ? is : was))->client_id);
                   });
  return out;
}

/// The records of one service, in the order in which they were written.
struct service_history {
  std::shared_ptr<const service_key> key;
  std::vector<publication_ptr> all;
  std::size_t compacted_size = 0;

  /// Keeps the last record of each client, unless that is a removal.
  void compact() {
    std::ranges::reverse(all);
    const auto client = [](const publication_ptr& p) {
      return p->client_id.view();
    };
    std::ranges::stable_sort(all, {}, client);
    all.erase(std::ranges::unique(all, {}, client).begin(), all.end());
    std::erase_if(all, [](const publication_ptr& p) { return p->removed(); });
    compacted_size = all.size();
  }

  void add(publication_ptr p) {
    constexpr std::size_t slack = 16;
    all.push_back(std::move(p));
    if (all.size() > 2 * compacted_size + slack)
      compact();
  }
};

void add_hosts(const publication& p, const naming::origin_ptr& from,
               std::vector<hosted_ptr>& to) {
  for (const auto& i : p.instances) {
    auto host = std::make_shared<hosted_instance>();
    host->from = from;
    host->registered = host->shown = i;
    host->client_id = p.client_id;
    const bool healthy = p.health == naming::beat_health::healed;
    if (p.health != naming::beat_health::as_registered
        && healthy != i->healthy) {
      auto shown = std::make_shared<naming::instance>(*i);
      shown->healthy = healthy;
      host->shown = std::move(shown);
    }
    to.push_back(std::move(host));
  }
}

const naming::host_list& ephemeral_hosts(const service_view* view) {
  static const naming::host_list none;
  return view && view->definition.ephemeral ? view->hosts : none;
}

} // namespace

// -- views and publications ---------------------------------------------------

std::vector<publication_ptr> difference(const service_view* before,
                                        const service_view* now) {
  const auto& hosts = ephemeral_hosts(now);
  const auto [changed, fresh] = compare_hosts(ephemeral_hosts(before), hosts);
  if (changed.empty())
    return {};
  const auto key =
      std::make_shared<const service_key>(now ? now->key : before->key);
  std::unordered_map<std::string_view, std::shared_ptr<publication>> all;
  for (const auto client : changed) {
    auto p = std::make_shared<publication>();
    p->service = key;
    p->client_id = client;
    p->from = no_origin;
    all.emplace(client, std::move(p));
  }
  const auto add = [&all](const hosted_ptr& host) {
    const auto found = all.find(host->client_id);
    if (found == all.end())
      return;
    auto& p = *found->second;
    p.from = origin_of(*host);
    // An instance registered as unhealthy looks the same when heartbeats are
    // missing.
    if (const auto health = health_of(*host);
        health != naming::beat_health::as_registered)
      p.health = health;
    p.instances.push_back(host->registered);
  };
  // A heartbeat client has one instance. Others may have unchanged ones too.
  if (std::ranges::all_of(changed, naming::lives_by_beats))
    std::ranges::for_each(fresh, add);
  else
    std::ranges::for_each(hosts, add);
  std::vector<publication_ptr> out;
  out.reserve(all.size());
  for (auto& [_, p] : all)
    out.push_back(std::move(p));
  return out;
}

std::vector<service_view_ptr>
views_of(const std::vector<publication_ptr>& all) {
  std::unordered_map<key_view, std::vector<const publication*>, cached_key_hash,
                     key_equal>
      by_service;
  for (const auto& p : all)
    by_service[p->service->view()].push_back(p.get());
  std::vector<service_view_ptr> out;
  out.reserve(by_service.size());
  naming::origin_ptr from; // all are equal on a standalone node
  std::vector<hosted_ptr> hosts;
  for (const auto& [key, publications] : by_service) {
    hosts.clear();
    for (const auto* p : publications) {
      if (!from || *from != p->from || from->registered != p->from.registered)
        from = std::make_shared<const naming::origin>(p->from);
      add_hosts(*p, from, hosts);
    }
    std::ranges::stable_sort(hosts, naming::stands_before);
    auto view = std::make_shared<service_view>();
    view->key = *publications.front()->service;
    view->kind_fixed = true;
    view->hosts = {hosts.begin(), hosts.end()};
    out.push_back(std::move(view));
  }
  return out;
}

remembered read_journal(record_file& file) {
  remembered out;
  // The keys are views into the values.
  std::unordered_map<key_view, service_history, cached_key_hash, key_equal>
      services;
  key_pool keys;
  pb::JournalRecord record;
  file.read([&](std::string_view bytes) {
    if (!record.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
      return;
    out.until = std::max(out.until, record.time_ms());
    if (!record.has_publication())
      return;
    auto read = from_wire(record.publication(), keys);
    if (!read)
      return;
    auto& history = services[(*read)->service->view()];
    if (!history.key)
      history.key = (*read)->service;
    history.add(std::move(*read));
  });
  for (auto& [key, history] : services) {
    history.compact();
    std::ranges::move(history.all, std::back_inserter(out.publications));
  }
  return out;
}

// -- the journal --------------------------------------------------------------

void journal::keep(service_view_ptr view) {
  instances_ += view->hosts.size();
  const auto key = view->key.view();
  known_.emplace(key, std::move(view));
}

void journal::forget(const key_view& key) {
  const auto found = known_.find(key);
  if (found == known_.end())
    return;
  instances_ -= found->second->hosts.size();
  const auto last_use = found->second; // the key is a view into it
  known_.erase(found);
}

void journal::found(service_view_ptr view) {
  if (ephemeral_hosts(view.get()).empty())
    return;
  written_ += view->hosts.size();
  keep(std::move(view));
}

void journal::update(const service_key& key, service_view_ptr view) {
  if (ephemeral_hosts(view.get()).empty())
    view = nullptr;
  const auto found = known_.find(key.view());
  const auto before = found == known_.end() ? nullptr : found->second;
  if (before == view)
    return;
  if (!fresh_)
    std::ranges::move(difference(before.get(), view.get()),
                      std::back_inserter(changes_));
  forget(key.view());
  if (view)
    keep(std::move(view));
}

void journal::write(const publication& p) {
  pb::JournalRecord record;
  to_wire(p, *record.mutable_publication());
  written_ += std::max<std::size_t>(1, p.instances.size());
  const auto size = record.ByteSizeLong();
  if (size <= record_file::record_max)
    file_.add(record.SerializeAsString());
}

bool journal::is_wasteful() const noexcept {
  return written_ > limits_.written_per_instance * instances_ + limits_.spare;
}

result<void> journal::flush(wall_time now) {
  const auto changes = std::exchange(changes_, {});
  if (is_wasteful())
    fresh_ = true;
  if (fresh_) {
    file_.start_over();
    written_ = 0;
  }
  pb::JournalRecord alive;
  alive.set_time_ms(to_unix_ms(now));
  file_.add(alive.SerializeAsString());
  ++written_;
  if (fresh_)
    for (const auto& [_, view] : known_)
      for (const auto& p : difference(nullptr, view.get()))
        write(*p);
  else
    for (const auto& p : changes)
      write(*p);
  auto done = file_.flush();
  fresh_ = !done;
  return done;
}

} // namespace muster::distro
