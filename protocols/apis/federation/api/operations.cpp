#include "protocols/apis/federation/api/operations.hpp"

#include <optional>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/federation/peers.hpp"
#include "actors/core/federation/removal_guard.hpp"
#include "actors/core/model/federation/domain.hpp"
#include "actors/support/accounts/random.hpp"
#include "actors/support/accounts/sha256.hpp"
#include "protocols/apis/federation/link/client.hpp"

namespace muster::federation {

namespace {
namespace operating {

constexpr std::string_view token_prefix = "muster-link-";
constexpr std::uint64_t token_life_ms = 3'600'000;
constexpr milliseconds hand_over_time{60'000};
/// A cluster that was resumed a moment ago connects within this time.
constexpr milliseconds newcomer_time{10'000};

async<wire::State> state_with_site(site& here, const records& stored) {
  auto state = co_await stored.identified_state();
  if (!state || state->site().name() == here.name)
    co_return state;
  auto made = make_site(here.name, here.node().time().wall());
  MUSTER_CO_TRY(made);
  wire::Change change;
  *change.mutable_create_site() = std::move(*made);
  MUSTER_CO_TRY(co_await stored.write(change));
  co_return co_await stored.identified_state();
}

/// Mail programs wrap lines, and some shells save files as UTF-16.
result<wire::Change> link_in(std::string_view text, std::string& secret) {
  std::string plain(text);
  std::erase_if(plain, [](char c) { return !is_letter(base64::url, c); });
  const auto bytes =
      plain.starts_with(token_prefix)
          ? decode(base64::url, plain.substr(token_prefix.size()))
          : std::nullopt;
  wire::Token token;
  wire::Change out;
  if (bytes && token.ParseFromString(*bytes)) {
    auto& link = *out.mutable_add_link()->mutable_link();
    link.set_name(token.link().name());
    link.set_certificate(token.link().certificate());
    link.set_identity(token.link().identity());
    *link.mutable_addresses() = token.link().addresses();
  }
  if (token.secret().empty() || !model::federation_domain::check(out))
    return fail(errc::invalid_argument,
                "this is not a whole token of `musterctl federation token`");
  secret = token.secret();
  return out;
}

/// The other side would otherwise use up the token for a link that fails here.
result<void> check_new_link(const wire::State& state, const wire::Link& link) {
  const auto& name = link.name();
  if (name == state.site().name())
    return fail(errc::failed_precondition,
                "the token is from a cluster that is also named " + name
                    + "; use it on the other cluster, which needs another "
                      "`datacenter`");
  for (const auto& was : state.links()) {
    if (was.name() == name && was.is_removed())
      return fail(errc::failed_precondition,
                  "the former link is still being removed; try again");
    if (was.name() == name && was.certificate() != link.certificate())
      return fail(errc::already_exists,
                  "this cluster is linked to another one named " + name
                      + "; remove that link first");
    if (was.name() == name && was.identity() != 0
        && was.identity() != link.identity())
      return fail(errc::already_exists,
                  "the token is from a restored or recovered copy of " + name
                      + "; if that replaces the original, run `musterctl "
                        "federation confirm "
                      + name + '`');
  }
  return {};
}

result<void> check_export(const wire::State& state,
                          const wire::Change& change) {
  if (auto valid = model::federation_domain::check(change);
      !valid || !change.has_home())
    return valid;
  const auto& space = change.home().space();
  const auto* home = find_home(state, space);
  if (home != nullptr && !home->datacenter().empty())
    return fail(errc::failed_precondition, "the home of " + space
                                               + " is the datacenter "
                                               + home->datacenter());
  if (home == nullptr && change.home().kind() == wire::HomeChange::UNEXPORT)
    return fail(errc::not_found,
                "the configs of " + space + " are not exported");
  return {};
}

async<void> mark_now(const records& stored, const std::string& space) {
  const auto state = co_await stored.state();
  MUSTER_CO_TRY(state);
  std::vector<wire::Home> due;
  if (const auto* home = find_home(*state, space); home && !home->is_marked())
    due.push_back(*home);
  co_return co_await stored.mark(due);
}

async<void> wait_until_home(site& here, const records& stored,
                            const std::string& space) {
  const auto until = here.now() + hand_over_time;
  frontend::watcher homes(here.watchers);
  homes.watch(api::row_selector::one_key(
      partition_id{0}, model::federated::home_table_id, space));
  while (here.now() < until && !here.stopping.stop_requested()) {
    const auto state = co_await stored.state(consistency::local);
    const auto* home = state ? find_home(*state, space) : nullptr;
    if (home != nullptr && home->datacenter().empty())
      co_return co_await mark_now(stored, space);
    co_await homes.wait(here.now() + milliseconds{500});
  }
  co_return fail(errc::deadline_exceeded,
                 "the move goes on, and the namespace takes no writes until it "
                 "has ended; see `musterctl federation status`");
}

async<opened_call> probe(site& here, const wire::State& state,
                         const wire::Link& link,
                         std::optional<wire::Peer>* newcomer = nullptr) {
  wire::Hello hello;
  hello.set_probe(true);
  return call(here, state, link, std::move(hello), here.stopping.get_token(),
              newcomer);
}

/// An older version refuses a probe, which is a response too.
bool has_responded(const result<opened_call>& probed) {
  return probed || probed.error().code == errc::failed_precondition;
}

/// The newcomer at other addresses than the link's, once it responds there.
async<wire::Peer> wait_for_newcomer(site& here, const records& stored,
                                    const std::string& name, error cause) {
  const auto until = here.now() + newcomer_time;
  frontend::watcher links(here.watchers);
  links.watch(api::row_selector::one_key(
      partition_id{0}, model::federated::link_table_id, name));
  while (here.now() < until && !here.stopping.stop_requested()) {
    const auto state = co_await stored.state();
    MUSTER_CO_TRY(state);
    const auto* link = find_link(*state, name);
    if (const auto* noted =
            link != nullptr ? recent_newcomer(*link, here.now_ms()) : nullptr) {
      auto moved = *link;
      moved.set_identity(noted->identity());
      *moved.mutable_addresses() = noted->addresses();
      const auto probed = co_await probe(here, *state, moved);
      if (has_responded(probed))
        co_return *noted;
      cause = probed.error();
    }
    co_await links.wait(here.now() + milliseconds{1'000});
  }
  co_return fail(errc::failed_precondition,
                 "no cluster responds as " + name + " (" + cause.message
                     + "); start it, and run `musterctl resume` there first");
}

} // namespace operating
} // namespace

async<std::string> make_token(site& here) {
  const records stored(here.node());
  const auto state = co_await operating::state_with_site(here, stored);
  MUSTER_CO_TRY(state);
  wire::Token token;
  token.set_secret(accounts::random_bytes(32));
  token.mutable_link()->set_name(here.name);
  token.mutable_link()->set_certificate(state->site().certificate());
  token.mutable_link()->set_identity(state->identity());
  for (const auto& one : here.addresses())
    token.mutable_link()->add_addresses(one);
  wire::Change change;
  change.mutable_invite()->set_hash(accounts::sha256(token.secret()));
  change.mutable_invite()->set_expires_ms(here.now_ms()
                                          + operating::token_life_ms);
  MUSTER_CO_TRY(co_await stored.write(change));
  co_return std::string(operating::token_prefix)
      + encode(base64::url, token.SerializeAsString());
}

async<std::string> add_link(site& here, std::string_view token) {
  wire::Hello hello;
  auto change = operating::link_in(token, *hello.mutable_invitation());
  MUSTER_CO_TRY(change);
  const auto& link = change->add_link().link();
  const records stored(here.node());
  const auto state = co_await operating::state_with_site(here, stored);
  MUSTER_CO_TRY(state);
  MUSTER_CO_TRY(operating::check_new_link(*state, link));
  if (state->identity() == 0)
    change->mutable_add_link()->mutable_link()->clear_identity();
  const auto opened = co_await call(here, *state, link, std::move(hello),
                                    here.stopping.get_token());
  MUSTER_CO_TRY(opened);
  MUSTER_CO_TRY(co_await stored.write(*change));
  co_return link.name();
}

async<std::string> confirm_peer(site& here, const std::string& datacenter) {
  const records stored(here.node());
  const auto state = co_await stored.identified_state();
  MUSTER_CO_TRY(state);
  const auto* link = find_link(*state, datacenter);
  if (link == nullptr)
    co_return fail(errc::not_found, "there is no link to " + datacenter);
  MUSTER_CO_TRY(require_identity(*state, "confirming a cluster"));
  std::optional<wire::Peer> in_place;
  const auto original =
      co_await operating::probe(here, *state, *link, &in_place);
  if (operating::has_responded(original))
    co_return fail(errc::failed_precondition,
                   "the linked cluster " + datacenter + " still responds at "
                       + address_list(link->addresses())
                       + ", so there is nothing to confirm. To replace it with "
                         "a restored copy, stop it first");
  result<wire::Peer> found;
  if (in_place)
    found = std::move(*in_place);
  else
    found = co_await operating::wait_for_newcomer(here, stored, datacenter,
                                                  original.error());
  MUSTER_CO_TRY(found);
  MUSTER_CO_TRY(co_await stored.change_peer(*state, wire::PeerChange::CONFIRM,
                                            datacenter, *found));
  co_return address_list(found->addresses());
}

async<void> change_home_now(site& here, const wire::HomeChange& change) {
  const records stored(here.node());
  MUSTER_CO_TRY(co_await stored.change_home(change));
  co_return co_await operating::mark_now(stored, change.space());
}

async<void> change_exports(site& here, const std::vector<wire::Change>& all) {
  const records stored(here.node());
  const auto state = co_await operating::state_with_site(here, stored);
  MUSTER_CO_TRY(state);
  for (const auto& change : all)
    MUSTER_CO_TRY(operating::check_export(*state, change));
  for (const auto& change : all) {
    MUSTER_CO_TRY(co_await stored.write(change));
    MUSTER_CO_TRY(co_await operating::mark_now(stored, change.home().space()));
  }
  co_return result<void>{};
}

async<std::vector<std::string>>
unknown_namespaces(site& here, const std::vector<std::string>& spaces) {
  const records stored(here.node());
  const auto state = co_await stored.state(consistency::local);
  MUSTER_CO_TRY(state);
  std::vector<std::string> out;
  for (const auto& space : spaces) {
    const auto* home = find_home(*state, space);
    if (space == public_namespace || home == nullptr || !home->title().empty())
      continue;
    const auto is_used = co_await stored.has_configs(space);
    MUSTER_CO_TRY(is_used);
    if (!*is_used)
      out.push_back(space);
  }
  co_return out;
}

async<void> follow_home(site& here, const std::string& space,
                        const std::string& datacenter) {
  const records stored(here.node());
  const auto state = co_await stored.identified_state();
  MUSTER_CO_TRY(state);
  // This must also work during an outage, when nothing is known of the peer.
  if (const auto* link = find_link(*state, datacenter);
      link != nullptr && link->progress().error().empty()) {
    const auto probed = co_await operating::probe(here, *state, *link);
    if (probed)
      MUSTER_CO_TRY(check_follow(*state, space, datacenter, probed->welcome));
  }
  auto change = home_change(wire::HomeChange::FOLLOW, space, datacenter);
  change.set_accepts_removals(state->identity() != 0);
  co_return co_await change_home_now(here, change);
}

async<void> release_copy(site& here, const std::string& space) {
  const records stored(here.node());
  const auto state = co_await stored.identified_state();
  MUSTER_CO_TRY(state);
  // Without a record, the command fails with the better message.
  if (find_home(*state, space) != nullptr)
    MUSTER_CO_TRY(require_identity(*state, "unfollow"));
  const auto change = home_change(wire::HomeChange::RELEASE, space);
  co_return co_await change_home_now(here, change);
}

async<void> apply_at_home(site& here, const wire::Conflict& kept) {
  const records stored(here.node());
  const auto state = co_await stored.identified_state();
  MUSTER_CO_TRY(state);
  const auto& space = kept.key().namespace_id();
  const auto* home = find_home(*state, space);
  if (home == nullptr || home->datacenter().empty())
    co_return co_await stored.apply_conflict(*state, kept, here.name);
  const auto* link = find_link(*state, home->datacenter());
  if (link == nullptr)
    co_return fail(errc::failed_precondition,
                   "there is no link to " + home->datacenter()
                       + ", which is the home of " + space);
  wire::Hello hello;
  *hello.mutable_apply() = kept;
  const auto opened = co_await call(here, *state, *link, std::move(hello),
                                    here.stopping.get_token());
  if (opened)
    co_return result<void>{};
  auto failure = opened.error();
  if (link->identity() == 0)
    failure.message += "; the home must run version 0.4.0 or later";
  co_return std::unexpected(std::move(failure));
}

async<void> take_over(site& here, const std::string& space) {
  const records stored(here.node());
  const auto state = co_await stored.identified_state();
  MUSTER_CO_TRY(state);
  const auto* home = find_home(*state, space);
  if (home == nullptr)
    co_return fail(errc::not_found, "the configs of that namespace are neither "
                                    "exported nor followed");
  if (!home->heir().empty())
    co_return fail(errc::failed_precondition, space + " is moving to "
                                                  + home->heir()
                                                  + "; --force keeps it here");
  if (home->datacenter().empty())
    co_return co_await operating::mark_now(stored, space);
  const std::string or_force = "; --force moves the namespace without the "
                               "writes that have not arrived";
  const auto* link = find_link(*state, home->datacenter());
  if (link == nullptr)
    co_return fail(errc::failed_precondition,
                   "there is no link to " + home->datacenter() + or_force);
  if (find_held(link->progress(), space) != nullptr)
    co_return fail(
        errc::failed_precondition,
        link->name() + " lacks configs that this copy of " + space
            + " has; --force keeps them, and `musterctl federation follow "
            + space + " --home " + link->name() + "` removes them");
  wire::Hello hello;
  hello.set_hand_over(space);
  const auto opened = co_await call(here, *state, *link, std::move(hello),
                                    here.stopping.get_token());
  if (opened)
    co_return co_await operating::wait_until_home(here, stored, space);
  // The former home refuses a repeated request once the move has ended.
  const auto later = co_await stored.state();
  const auto* moved = later ? find_home(*later, space) : nullptr;
  if (moved != nullptr && moved->datacenter().empty() && moved->heir().empty()
      && !moved->is_released())
    co_return co_await operating::mark_now(stored, space);
  co_return fail(opened.error().code, opened.error().message + or_force);
}

} // namespace muster::federation
