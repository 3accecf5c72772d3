#include "protocols/apis/federation/export/exporter.hpp"

#include <algorithm>
#include <utility>

#include "actors/api/memory_rows.hpp"
#include "actors/api/node.hpp"
#include "actors/core/catalog/names.hpp"
#include "protocols/apis/federation/records.hpp"
#include "protocols/base/async/time_slice.hpp"

namespace muster::federation {

namespace {
namespace exporting {

enum watched : std::uint8_t { configs, services, catalog };

} // namespace exporting
} // namespace

exporter::subscription::subscription(exporter& of, std::string peer)
    : watcher(of.here_.watchers), of_(of), peer_(std::move(peer)) {
  if (auto* older = std::exchange(of_.streams_[peer_], this))
    older->wake();
}

exporter::subscription::~subscription() {
  if (!is_replaced())
    of_.streams_.erase(peer_);
}

bool exporter::subscription::is_replaced() const {
  const auto found = of_.streams_.find(peer_);
  return found == of_.streams_.end() || found->second != this;
}

exporter::exporter(site& here)
    : watcher(here.watchers), here_(here),
      changes_(random_id(), here.settings.journal_keys),
      changed_services_(frontend::service_feed::start::empty,
                        here.settings.journal_keys) {}

void exporter::configure(const wire::State& state) {
  namespace rows = api::memory_rows;
  if (state.site().revision() <= revision_)
    return;
  revision_ = state.site().revision();
  const auto& wanted = state.site().services();
  if (!std::ranges::equal(patterns_, wanted))
    changed_services_.request_rescan();
  patterns_.assign(wanted.begin(), wanted.end());
  spaces_.clear();
  for (const auto& claim : claims_of(state))
    spaces_.insert(claim.space());
  if (!patterns_.empty()) {
    watch(rows::all_service_views(), exporting::services);
    watch(rows::merged_catalog(), exporting::catalog);
  }
  if (!spaces_.empty())
    for (std::uint64_t i = 1; i <= here_.node().facts().partitions; ++i)
      watch(rows::all_configs(partition_id{i}), exporting::configs);
}

void exporter::wake_streams() {
  for (const auto& [peer, stream] : streams_)
    stream->wake();
}

void exporter::on_change(const frontend::row_change& change, std::size_t tag) {
  if (tag == exporting::catalog) {
    has_new_catalog_ = true;
  } else if (tag == exporting::services) {
    changed_services_.note(change);
  } else if (change.row == nullptr) {
    changes_.forget_all();
  } else {
    std::string_view key = change.row->key;
    if (std::string space;
        !key_codec::take(key, space) || !spaces_.contains(space))
      return;
    changes_.note(entry_key(entry_kind::config, change.row->key));
  }
  wake_streams();
}

void exporter::mark_exported() {
  for (const auto& [key, entry] : entries_)
    if (auto service = service_in(key))
      changed_services_.mark(std::move(*service));
    else
      due_names_.insert(key.substr(1));
  catalog_ = nullptr;
  has_new_catalog_ = true;
}

void exporter::find_catalog_changes() {
  auto newer = here_.node().merged_catalog();
  if (newer)
    newer->visit_changed_services(
        catalog_.get(), [this](auto name) { due_names_.emplace(name); });
  catalog_ = std::move(newer);
}

/// The catalog merges names that differ in case, and patterns do not.
std::shared_ptr<const catalog::service>
exporter::find_exported(std::string_view name) const {
  const auto is_wanted = [this](std::string_view spelled) {
    return is_exported(patterns_, catalog::parse_catalog_name(spelled));
  };
  const auto is_view_wanted = [&](const naming::service_view_ptr& view) {
    return is_wanted(catalog::name_in_catalog(view->key.view()));
  };
  // This avoids deriving the records of services that are not exported.
  if (!catalog_
      || (!catalog_->stored().find_service(name)
          && std::ranges::none_of(catalog_->views_of(name), is_view_wanted)))
    return nullptr;
  auto found = catalog_->find_service(name);
  std::set<std::string_view> spellings;
  if (found)
    for (const auto& each : found->instances)
      spellings.insert(each.what->name());
  return std::ranges::all_of(spellings, is_wanted) ? found : nullptr;
}

void exporter::keep(wire::Entry entry) {
  const auto was = entries_.find(entry.key());
  if ((was == entries_.end() ? 0 : was->second.digest()) == entry.digest())
    return;
  changes_.note(entry.key());
  if (entry.digest() == 0) {
    entries_.erase(was);
    return;
  }
  auto& slot = entries_[entry.key()];
  slot = std::move(entry);
}

void exporter::refresh_one() {
  if (due_services_.empty()) {
    const auto name = due_names_.extract(due_names_.begin());
    return keep(catalog_entry(name.value(), find_exported(name.value()).get()));
  }
  const auto taken = due_services_.extract(due_services_.begin());
  const auto& key = taken.value();
  const auto slot = is_exported(patterns_, key.view())
                        ? here_.node().services().find(key.view())
                        : nullptr;
  const auto view = slot ? slot->view() : nullptr;
  // A service that is still loading has no instances yet.
  if (!view || view->version != 0)
    keep(service_entry(key, view.get()));
}

boost::asio::awaitable<void> exporter::refresh() {
  if (changed_services_.rescan(here_.node()))
    mark_exported();
  if (std::exchange(has_new_catalog_, false))
    find_catalog_changes();
  common::time_slice slice(here_.node().time());
  due_services_.merge(changed_services_.take());
  while (!due_services_.empty() || !due_names_.empty()) {
    refresh_one();
    if (slice.is_over())
      co_await slice.yield();
  }
}

listing exporter::services() const {
  listing out;
  for (const auto& [key, entry] : entries_)
    out.emplace_hint(out.end(), key, entry.digest());
  return out;
}

wire::Entry exporter::service(const std::string& key) const {
  if (const auto found = entries_.find(key); found != entries_.end())
    return found->second;
  wire::Entry gone;
  gone.set_key(key);
  return gone;
}

} // namespace muster::federation
