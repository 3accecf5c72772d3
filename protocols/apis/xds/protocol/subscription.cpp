#include "protocols/apis/xds/protocol/subscription.hpp"

#include <algorithm>
#include <iterator>

#include "actors/core/base/text.hpp"

namespace muster::xds {

namespace {

constexpr std::string_view wildcard_name = "*";
constexpr std::size_t nack_message_max = 2048;
/// A client may never subscribe, so few names are kept for it until it does.
constexpr std::size_t early_forced_max = 256;
/// An estimate of the type URL, the version and the framing of a resource.
constexpr std::size_t resource_overhead = 128;

void sort_unique(std::vector<std::string_view>& names) {
  std::ranges::sort(names);
  names.erase(std::ranges::unique(names).begin(), names.end());
}

/// Clients keep using endpoints and routes that are merely no longer sent.
const encoded_ptr& emptied() {
  static const auto nothing = make_encoded({});
  return nothing;
}

} // namespace

std::string version_text(std::uint64_t version) {
  std::string out(16, '0');
  for (auto at = out.size(); version != 0; version >>= 4U)
    out[--at] = "0123456789abcdef"[version & 15U];
  return out;
}

struct subscription::difference {
  std::vector<resource> changed;
  /// The client has these, and they no longer exist.
  std::vector<std::string_view> gone;
  /// The client has asked for these, and they do not exist.
  std::vector<std::string_view> missing;
};

// -- requests -----------------------------------------------------------------

result<reply_kind> subscription::on_request(const request& from,
                                            name_pool& pool, steady_time now) {
  const bool is_newest =
      nonce_ != 0 && parse_number<std::uint64_t>(from.nonce) == nonce_;
  // Until a response arrives, the client cannot know its nonce, so its names
  // count. Otherwise the nonce is from another stream.
  const bool is_stale =
      nonce_ != 0 && !from.nonce.empty() && !is_newest && !sent_at_;
  const auto kind =
      is_newest && sent_at_ ? on_reply(from, now) : reply_kind::none;
  result<void> done;
  if (mode_ == stream_mode::delta)
    done = edit_names(from, pool);
  else if (!is_stale)
    done = replace_names(from, pool);
  MUSTER_TRY(done);
  return kind;
}

reply_kind subscription::on_reply(const request& from, steady_time now) {
  sent_at_.reset();
  status_.is_rejected = from.rejection.has_value();
  if (!from.rejection) {
    status_.acked_version = status_.sent_version;
    return reply_kind::ack;
  }
  const auto message = from.rejection->substr(0, nack_message_max);
  const bool is_repeated =
      status_.last_nack && status_.last_nack->message == message;
  status_.last_nack =
      std::make_unique<subscription_status::nack>(subscription_status::nack{
          status_.sent_version.value_or(0), std::string(message), now});
  return is_repeated ? reply_kind::repeated_nack : reply_kind::nack;
}

result<void> subscription::replace_names(const request& from, name_pool& pool) {
  const auto before = names_;
  const bool was_wildcard = is_wildcard_;
  // The set keeps "*", so that a repeated list is recognized.
  if (!before || !(from.repeats_names || has_names(from.names))) {
    auto interned = pool.intern(from.names);
    MUSTER_TRY(interned);
    names_ = std::move(*interned);
  }
  has_named_ = has_named_ || !from.names.empty();
  is_wildcard_ =
      has_wildcard(type_) && (!has_named_ || names_->contains(wildcard_name));
  if (!before || from.nonce.empty()) {
    sent_at_.reset();
    force_all();
  } else if (is_wildcard_ && !was_wildcard) {
    force_all();
  } else if (names_ != before) {
    std::vector<std::string_view> added;
    std::ranges::set_difference(names_->names(), before->names(),
                                std::back_inserter(added));
    std::erase_if(forced_, [this](const auto& one) { return !includes(one); });
    for (const auto name : added)
      force(name);
  }
  return {};
}

result<void> subscription::edit_names(const request& from, name_pool& pool) {
  const bool is_first = !is_active();
  if (is_first) {
    auto none = pool.intern({});
    MUSTER_TRY(none);
    names_ = std::move(*none);
    is_wildcard_ = has_wildcard(type_) && from.names.empty();
    // If the forced names were too many to keep, everything is sent.
    if (!std::exchange(forces_all_, true))
      for (const auto& [name, version] : from.initial_versions)
        initial_versions_.emplace(name, version);
  }
  for (const auto name : from.removed_names) {
    if (name == wildcard_name) {
      is_wildcard_ = false;
      continue;
    }
    edits_.insert_or_assign(std::string(name), false);
    // The client cannot tell whether the wildcard still includes it.
    if (is_wildcard_)
      force(name);
  }
  for (const auto name : from.names) {
    if (name != wildcard_name) {
      edits_.insert_or_assign(std::string(name), true);
      if (!is_first)
        force(name);
    } else if (has_wildcard(type_) && !std::exchange(is_wildcard_, true)) {
      forces_all_ = true;
    }
  }
  return edits_.size() > names_max ? apply_edits(pool) : result<void>{};
}

result<void> subscription::apply_edits(name_pool& pool) {
  if (edits_.empty())
    return {};
  std::vector<std::string_view> merged;
  auto old = names_->names().begin();
  const auto end = names_->names().end();
  for (const auto& [name, subscribes] : edits_) {
    for (; old != end && *old <= name; ++old)
      if (*old != name)
        merged.push_back(*old);
    if (subscribes)
      merged.emplace_back(name);
  }
  merged.insert(merged.end(), old, end);
  auto interned = pool.intern(std::move(merged));
  MUSTER_TRY(interned);
  names_ = std::move(*interned);
  edits_.clear();
  return {};
}

void subscription::force(std::string_view name) {
  if (forces_all_ && initial_versions_.empty() && !is_wildcard_)
    return;
  if (forced_.size() >= (is_active() ? names_max : early_forced_max))
    force_all();
  else
    forced_.emplace(name);
}

void subscription::force_all() {
  forces_all_ = true;
  forced_.clear();
  initial_versions_.clear();
}

std::size_t subscription::name_count() const noexcept {
  if (!is_active())
    return 0;
  return names_->names().size() - (names_->contains(wildcard_name) ? 1 : 0);
}

// -- responses ----------------------------------------------------------------

bool subscription::includes(std::string_view name) const noexcept {
  return is_wildcard_ || (is_active() && names_->contains(name));
}

encoded_ptr subscription::look_up(const view_layers& in,
                                  std::string_view name) const {
  const bool is_named = names_->contains(name);
  if (!is_named && !is_wildcard_)
    return nullptr;
  for (const auto& view : in)
    if (view)
      if (auto found = is_named ? view->find(type_, name)
                                : view->find_listed(type_, name))
        return found;
  return nullptr;
}

/// Appends the subscribed names for which a layer may differ from `latest`.
void subscription::add_candidates(const view_layers& of,
                                  const resource_view& latest,
                                  std::vector<std::string_view>& out) const {
  const resource_view* previous = &latest;
  for (const auto& view : of) {
    if (!view || std::exchange(previous, view.get()) == view.get()
        || view.get() == &latest)
      continue;
    const auto& changes = latest.changes_since(*view, type_);
    if (!changes.is_everything) {
      names_->select(changes.keys, out);
      if (is_wildcard_)
        out.insert(out.end(), changes.listed.begin(), changes.listed.end());
      continue;
    }
    out.insert(out.end(), names_->names().begin(), names_->names().end());
    if (is_wildcard_)
      for (const auto* side : {view.get(), &latest})
        for (const auto& one : side->listed(type_))
          out.push_back(one.name);
  }
}

bool subscription::names_removed(const view_ptr& before, const view_ptr& after,
                                 const resource_view& latest) const {
  if (!is_active() || is_wildcard_ || before == after)
    return false;
  std::vector<std::string_view> names;
  add_candidates({before, after}, latest, names);
  return std::ranges::any_of(names, [&](std::string_view name) {
    return look_up({before}, name) && !look_up({after}, name);
  });
}

std::vector<std::string_view>
subscription::sent_names_changed(const view_ptr& before, const view_ptr& after,
                                 const resource_view& latest) const {
  std::vector<std::string_view> names;
  if (!is_active() || forces_all_ || before == after)
    return names;
  add_candidates({before, after}, latest, names);
  sort_unique(names);
  std::erase_if(names, [this](auto name) { return forced_.contains(name); });
  return names;
}

void subscription::send_previews(std::vector<resource> previews,
                                 const sync_input& in) {
  std::erase_if(previews, [this](const resource& one) {
    return previewed_.contains(one.name);
  });
  if (previews.empty() || sent_at_)
    return;
  for (const auto& one : previews)
    previewed_.emplace(one.name);
  send({.type = type_, .resources = std::move(previews)}, in);
}

void subscription::end_previews() {
  for (const auto& name : std::exchange(previewed_, {}))
    if (includes(name))
      force(name);
}

void subscription::repeat_if_rejected(steady_time before) {
  if (is_wildcard_ && status_.is_rejected && !sent_at_
      && status_.last_nack->at <= before)
    force_all();
}

std::vector<resource> subscription::everything(const sync_input& in) const {
  std::vector<resource> out;
  std::vector<std::string_view> others = names_->names();
  const auto& top = *in.wanted.front();
  if (is_wildcard_) {
    out = top.listed(type_);
    add_candidates(in.wanted, in.latest, others);
    sort_unique(others);
  }
  for (const auto name : others)
    if (!is_wildcard_ || !top.find_listed(type_, name))
      if (auto body = look_up(in.wanted, name))
        out.push_back({name, std::move(body)});
  return out;
}

subscription::difference subscription::compare(const sync_input& in,
                                               const name_list& forced) const {
  std::vector<std::string_view> names(forced.begin(), forced.end());
  add_candidates(synced_, in.latest, names);
  add_candidates(in.wanted, in.latest, names);
  sort_unique(names);
  difference out;
  for (const auto name : names) {
    if (!includes(name))
      continue;
    const bool is_forced = forced.contains(name);
    const auto was = look_up(synced_, name);
    if (auto is = look_up(in.wanted, name); !is && (was || is_forced))
      (was ? out.gone : out.missing).push_back(name);
    else if (is && (is_forced || !has_same_content(was, is)))
      out.changed.push_back({name, std::move(is)});
  }
  return out;
}

/// For a client that has nothing except `initial_versions_`.
subscription::difference
subscription::compare_with_client(const sync_input& in,
                                  const name_list& forced) const {
  difference out{everything(in), {}, {}};
  // A new client whose names all exist has nothing to remove.
  if (initial_versions_.empty() && forced.empty() && !synced_.front()
      && !is_wildcard_ && out.changed.size() == names_->names().size())
    return out;
  std::erase_if(out.changed, [&](const resource& one) {
    const auto known = initial_versions_.find(one.name);
    return known != initial_versions_.end() && !forced.contains(one.name)
           && known->second == version_text(one.version());
  });
  auto names = names_->names();
  names.insert(names.end(), forced.begin(), forced.end());
  for (const auto& [name, version] : initial_versions_)
    names.emplace_back(name);
  add_candidates(synced_, in.latest, names);
  add_candidates(in.wanted, in.latest, names);
  sort_unique(names);
  for (const auto name : names) {
    if (!includes(name) || look_up(in.wanted, name))
      continue;
    if (initial_versions_.contains(name) || look_up(synced_, name))
      out.gone.push_back(name);
    else if (names_->contains(name) || forced.contains(name))
      out.missing.push_back(name);
  }
  return out;
}

/// What does not fit is forced into the next response.
response subscription::partial_response(difference found,
                                        std::size_t bytes_max) {
  response out{.type = type_};
  std::size_t bytes = 0;
  for (auto& one : found.changed) {
    bytes += one.body->bytes.size() + 2 * one.name.size() + resource_overhead;
    if (bytes > bytes_max && !out.resources.empty())
      forced_.emplace(one.name);
    else
      out.resources.push_back(std::move(one));
  }
  const bool is_delta = mode_ == stream_mode::delta;
  if (is_delta)
    out.removed = std::move(found.missing);
  for (const auto name : found.gone) {
    if (has_wildcard(type_)) {
      out.removed.push_back(name);
      continue;
    }
    out.resources.push_back({name, emptied()});
    if (is_delta)
      forced_.emplace(name);
  }
  return out;
}

void subscription::sync(const sync_input& in) {
  if (!is_active() || sent_at_
      || (!forces_all_ && forced_.empty() && synced_ == in.wanted))
    return;
  // The response refers to the names in these until it is sent.
  const auto forced = std::exchange(forced_, {});
  const bool is_all = std::exchange(forces_all_, false);
  auto found = is_all ? compare_with_client(in, forced) : compare(in, forced);
  const auto initial_versions = std::exchange(initial_versions_, {});
  const auto earlier = std::exchange(synced_, in.wanted);
  status_.is_resumed = status_.is_resumed || !initial_versions.empty();

  // Envoy uses a new or changed cluster only after a new endpoints response.
  if (auto* endpoints = in.endpoints)
    for (const auto& one : found.changed)
      if (!endpoints->is_active() || endpoints->includes(one.name))
        endpoints->force(one.name);

  // The first response to a wildcard ends the client's start, even if empty.
  bool is_due = is_all && is_wildcard_;
  response out{.type = type_};
  if (mode_ == stream_mode::delta || !has_wildcard(type_)) {
    out = partial_response(std::move(found), in.response_bytes_max);
    is_due = is_due || !out.resources.empty() || !out.removed.empty();
  } else {
    is_due = is_due || !found.changed.empty() || !found.gone.empty()
             || !found.missing.empty();
    if (is_due)
      out.resources = is_all ? std::move(found.changed) : everything(in);
  }
  if (is_due)
    send(std::move(out), in);
}

void subscription::send(response out, const sync_input& in) {
  for (const auto& one : out.resources)
    out.version += one.version();
  out.nonce = nonce_ = ++in.last_nonce;
  sent_at_ = in.now;
  status_.sent_version = out.version;
  in.send(out);
}

} // namespace muster::xds
