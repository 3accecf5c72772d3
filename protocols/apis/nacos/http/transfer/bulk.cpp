#include "protocols/apis/nacos/http/transfer/bulk.hpp"

#include <algorithm>
#include <set>
#include <unordered_set>

#include "actors/core/base/utf8.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/configs/content_check.hpp"
#include "protocols/apis/nacos/configs/questions.hpp"
#include "protocols/apis/nacos/http/calls.hpp"
#include "protocols/base/async/run_all.hpp"
#include "protocols/frontend/store/store.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::nacos::transfer {

namespace {

constexpr milliseconds step_deadline{15'000};

void begin_step(context& c) {
  c.request.meta.deadline = c.node.time().steady() + step_deadline;
}

std::unexpected<error> too_many() {
  return fail(errc::out_of_range,
              "more than " + std::to_string(configs_max) + " configs at once");
}

config_form form_of(const transfer_item& one, const destination& to) {
  config_form form;
  form.key = {to.space, one.group, one.data_id};
  form.content = one.content;
  form.type = one.type;
  form.app_name = one.app_name;
  form.tags = one.tags;
  for (const auto& field : model::detail_fields)
    form.details[field] = one.details[field];
  form.encrypted_data_key = one.encrypted_data_key;
  form.user = to.user;
  form.source_ip = to.source_ip;
  return form;
}

std::optional<std::string> fault_of(const config_form& form,
                                    const destination& to, bool has_masks) {
  checked_names names;
  names.group = form.key.group;
  names.data_id = form.key.name;
  if (auto fault = check_names(names, to.rules))
    return fault;
  if (!is_utf8(form.content))
    return "the content is not UTF-8; save the file in that encoding";
  if (const auto fine = check_form(form, to.rules); !fine)
    return fine.error().text;
  if (const auto of = configs::syntax_to_check(form, to.rules, to.validates))
    if (const auto fault =
            frontend::syntax_fault_in(*of, form.content, has_masks))
      return fault->text();
  return std::nullopt;
}

/// Fails with `already_exists` if the config exists.
awaitable<result<void>> probe_one(context& c, const transfer_item& one,
                                  const destination& to) {
  const key_view key{to.space, one.group, one.data_id};
  const auto found = co_await configs::find(scope_of(c), key);
  MUSTER_CO_TRY(found);
  if (*found)
    co_return fail(errc::already_exists, "already exists");
  co_return result<void>{};
}

awaitable<result<void>> publish_one(context& c, const transfer_item& one,
                                    const destination& to) {
  auto form = form_of(one, to);
  if (one.replaced_md5)
    form.cas_md5 = *one.replaced_md5;
  const auto mode =
      to.on_conflict == policy::overwrite && one.replaced_md5 != ""
          ? configs::if_present::overwrite
          : configs::if_present::refuse;
  MUSTER_CO_TRY(co_await configs::publish(scope_of(c), form, to.rules, mode));
  co_return result<void>{};
}

awaitable<result<void>> read_target(context& c, const transfer_item& config,
                                    const destination& to, target& into) {
  auto query = configs::question_about(
      configs::question::CONFIG, {to.space, config.group, config.data_id});
  query.set_with_content(false);
  const auto found = co_await configs::run_config_query(scope_of(c), query);
  MUSTER_CO_TRY(found);
  for (const auto& row : found->rows())
    into = {row.config().md5(), row.config().revision()};
  co_return result<void>{};
}

using outcomes = std::vector<result<void>>;

/// Starts `step` for each config in order, and waits for all to finish.
awaitable<outcomes> all_at_once(context& c, std::span<const transfer_item> wave,
                                const destination& to,
                                decltype(&publish_one) step) {
  begin_step(c);
  const common::numbered_step each = [&](std::size_t at) {
    return step(c, wave[at], to);
  };
  co_return co_await common::run_all(wave.size(), each);
}

std::span<const transfer_item> next_wave(std::span<const transfer_item> rest) {
  std::size_t count = 0;
  std::size_t bytes = 0;
  while (count < std::min(rest.size(), common::in_flight_writes_max)
         && bytes < common::in_flight_write_bytes_max)
    bytes += rest[count++].content.size();
  return rest.first(count);
}

/// Writes the configs before the first existing one, whose outcome comes last.
awaitable<outcomes> up_to_conflict(context& c,
                                   std::span<const transfer_item> wave,
                                   const destination& to) {
  const auto probed = co_await all_at_once(c, wave, to, &probe_one);
  std::size_t absent = 0;
  while (absent < probed.size() && probed[absent])
    ++absent;
  auto out = co_await all_at_once(c, wave.first(absent), to, &publish_one);
  if (absent < probed.size())
    out.push_back(probed[absent]);
  co_return out;
}

void enter(receipt& into, const transfer_item& one, const result<void>& outcome,
           policy on_conflict) {
  if (outcome) {
    ++into.written;
    return;
  }
  const auto& why = outcome.error();
  const auto is_conflict = why.code == errc::already_exists;
  const auto is_skipped = is_conflict && on_conflict == policy::skip;
  (is_skipped ? into.skipped : into.failed).push_back(&one);
  if (!is_conflict && !into.trouble)
    into.trouble = error{why.code, one.path() + ": " + why.message};
}

} // namespace

result<void> check_all(std::span<const transfer_item> all,
                       const destination& to, bool has_masks) {
  if (all.size() > configs_max)
    return too_many();
  std::set<std::string> paths;
  for (const auto& one : all) {
    const auto form = form_of(one, to);
    if (!to.caller.may(access::action::write,
                       resource_name(config_type, form.key)))
      return fail(errc::permission_denied,
                  "no permission to write " + one.path());
    if (const auto fault = fault_of(form, to, has_masks))
      return fail(errc::invalid_argument, one.path() + ": " + *fault);
    if (!paths.insert(one.path()).second)
      return fail(errc::invalid_argument, one.path() + " is named twice");
  }
  return {};
}

awaitable<result<void>> check_policy(context& c,
                                     std::span<const transfer_item> all,
                                     const destination& to) {
  begin_step(c);
  const frontend::store first(c.node, c.request.meta, partition_id{0});
  const auto is_protected = co_await frontend::has_policy(first, to.space);
  MUSTER_CO_TRY(is_protected);
  if (!*is_protected)
    co_return result<void>{};
  for (const auto& one : all) {
    begin_step(c);
    const auto form = form_of(one, to);
    const auto allowed = co_await configs::check_policy(scope_of(c), form);
    if (!allowed && to.on_conflict != policy::overwrite) {
      const auto absent = co_await probe_one(c, one, to);
      if (!absent && absent.error().code == errc::already_exists)
        continue;
    }
    MUSTER_CO_TRY(allowed);
  }
  co_return result<void>{};
}

awaitable<result<std::vector<target>>>
read_targets(context& c, std::span<const transfer_item> all,
             const destination& to) {
  std::vector<target> targets(all.size());
  for (std::size_t first = 0; first < all.size();
       first += common::in_flight_writes_max) {
    begin_step(c);
    const common::numbered_step read = [&](std::size_t at) {
      return read_target(c, all[first + at], to, targets[first + at]);
    };
    const auto count =
        std::min(common::in_flight_writes_max, all.size() - first);
    const auto reads = co_await common::run_all(count, read);
    for (const auto& done : reads)
      MUSTER_CO_TRY(done);
  }
  co_return targets;
}

awaitable<receipt> deliver(context& c, std::span<const transfer_item> all,
                           const destination& to) {
  receipt out;
  while (!all.empty() && out.failed.empty()) {
    const auto wave = next_wave(all);
    outcomes got;
    if (to.on_conflict == policy::abort)
      got = co_await up_to_conflict(c, wave, to);
    else
      got = co_await all_at_once(c, wave, to, &publish_one);
    for (std::size_t i = 0; i < got.size(); ++i) {
      enter(out, wave[i], got[i], to.on_conflict);
      const key_view key{to.space, wave[i].group, wave[i].data_id};
      if (got[i])
        c.request.changed_resources.add(resource_name(config_type, key));
    }
    all = all.subspan(got.size());
  }
  for (const auto& one : all)
    out.skipped.push_back(&one);
  co_return out;
}

awaitable<result<bool>> space_exists(context& c, std::string_view id) {
  if (id == public_namespace)
    co_return true;
  const frontend::store spaces(c.node, c.request.meta, partition_id{0});
  pb::Query query;
  query.mutable_namespaces();
  const auto all = co_await spaces.read_local(std::move(query));
  MUSTER_CO_TRY(all);
  for (const auto& row : all->what->namespaces().rows())
    if (row.id() == id)
      co_return true;
  co_return false;
}

awaitable<result<std::vector<std::uint64_t>>>
find_ids(context& c, configs::search_request request) {
  // Deletions move rows to earlier pages. If a page starts with a row of the
  // previous page, no row was skipped.
  constexpr std::size_t overlap = 200;
  request.limit = configs::rows_max;
  std::vector<std::uint64_t> ids;
  std::unordered_set<std::uint64_t> seen;
  for (;; request.offset += request.limit - overlap) {
    begin_step(c);
    const auto found = co_await configs::search(scope_of(c), request);
    MUSTER_CO_TRY(found);
    if (found->total > configs_max)
      co_return too_many();
    const auto& rows = found->rows;
    if (request.offset > 0
        && (rows.empty() || !seen.contains(rows.front().record.id())))
      co_return fail(errc::unavailable, "too many configs were deleted while "
                                        "they were being listed; try again");
    for (const auto& row : rows)
      if (seen.insert(row.record.id()).second
          && is_readable(c.request.caller, config_type, row.key.view()))
        ids.push_back(row.record.id());
    if (request.offset + request.limit >= found->total)
      co_return ids;
  }
}

awaitable<result<std::vector<configs::stored_config>>>
collect(context& c, std::span<const std::uint64_t> ids) {
  std::vector<configs::stored_config> out;
  std::unordered_set<std::uint64_t> seen;
  std::size_t bytes = 0;
  auto at_once = common::in_flight_writes_max;
  while (!ids.empty()) {
    const auto front = ids.first(std::min(at_once, ids.size()));
    const std::vector<std::uint64_t> some(front.begin(), front.end());
    begin_step(c);
    auto found = co_await configs::find_by_ids(scope_of(c), some, true);
    if (!found && found.error().code == errc::out_of_range && some.size() > 1) {
      at_once = some.size() / 2;
      continue;
    }
    MUSTER_CO_TRY(found);
    for (auto& one : *found) {
      if (!is_readable(c.request.caller, config_type, one.key.view()))
        co_return fail(errc::permission_denied,
                       "no permission to read the config "
                           + std::to_string(one.record.id()));
      if (!seen.insert(one.record.id()).second)
        continue;
      bytes += one.record.ByteSizeLong();
      out.push_back(std::move(one));
    }
    if (bytes > bytes_max)
      co_return too_large();
    ids = ids.subspan(some.size());
  }
  co_return out;
}

std::unexpected<error> too_large() {
  return fail(errc::out_of_range, "the configs have more than "
                                      + std::to_string(bytes_max)
                                      + " bytes; choose fewer");
}

transfer_item transfer_item_of(configs::stored_config stored) {
  auto& record = stored.record;
  model::config_details<std::string> details;
  for (const auto& field : model::detail_fields)
    details[field] = field.get(record);
  return {.group = std::move(stored.key.group),
          .data_id = std::move(stored.key.data_id),
          .content = std::move(*record.mutable_content()),
          .type = record.type(),
          .app_name = record.app_name(),
          .tags = record.tags(),
          .details = std::move(details),
          .encrypted_data_key = record.encrypted_data_key()};
}

} // namespace muster::nacos::transfer
