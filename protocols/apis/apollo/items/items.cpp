#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include <boost/json/serialize.hpp>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/apollo/editing.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "protocols/apis/apollo/items/locks.hpp"
#include "protocols/apis/apollo/items/routes.hpp"
#include "protocols/apis/apollo/items/steps.hpp"
#include "protocols/apis/apollo/items/text_search.hpp"
#include "protocols/apis/apollo/items/texts.hpp"
#include "protocols/apis/apollo/open_api/conditional.hpp"
#include "protocols/apis/apollo/open_api/views.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::apollo {

namespace {
namespace item_api {

using namespace itemwork;
using common::blank;
using common::same_letters;
using model::apollo::format_of;

template <class Value>
Value taken(call& in, result<Value> read) {
  if (read)
    return std::move(*read);
  in.refuse(std::move(read.error()));
  return {};
}

std::string key_in_path(call& in) {
  auto code = in.path("encodedKey");
  if (code.empty())
    return in.path("key");
  code.erase(code.find_last_not_of('=') + 1);
  auto key = decode(base64::plain, code);
  if (!key)
    key = decode(base64::url, code);
  in.require(key && !key->empty() && is_utf8(*key), "Invalid encoded key");
  return to_utf8(key.value_or(""));
}

Change change_of(const call& in) {
  Change what;
  *what.mutable_place() = in.place;
  return what;
}

void take_page(call& in, std::uint32_t default_page_size, Read::Page& to) {
  const auto window = in.paging(default_page_size);
  to.set_skip(std::uint64_t{window.page} * window.size);
  to.set_size(window.size);
}

awaitable<step> await_masks(call& in, std::function<step(bool)> then) {
  const auto scope =
      model::policies::apollo_scope(in.place.env(), in.place.app());
  const common::call_scope by{in.node, in.request.meta};
  const auto has_masks = co_await frontend::has_masks(by, scope);
  MUSTER_CO_TRY(has_masks);
  co_return then(*has_masks);
}

/// A `worker_step` whose job learns whether its errors can quote the content.
template <class Value>
step checking_step(std::function<result<Value>(bool has_masks)> job,
                   std::function<step(call&, Value&)> then) {
  const auto check = [first = std::move(job),
                      go_on = std::move(then)](bool has_masks) {
    return worker_step<Value>(std::bind_front(first, has_masks), go_on);
  };
  return step::later([check](call& in) { return await_masks(in, check); });
}

/// Continues with `next` if the content among `items` is well-formed.
step if_well_formed(call& in, item_list items, step next) {
  const auto format = format_of(in.place.name());
  if (std::ranges::none_of(
          items, [&](const auto& one) { return has_syntax(format, one); }))
    return next;
  return checking_step<bool>(
      [format, all = std::move(items)](bool has_masks) -> result<bool> {
        MUSTER_TRY(check_contents(format, all, has_masks));
        return true;
      },
      [then = std::move(next)](call&, bool&) mutable {
        return std::move(then);
      });
}

step get_item(call& in) {
  auto what = read_of(in);
  what.set_item(key_in_path(in));
  return lookup<domain>(what, [](call&, const Found& found) {
    return ok(view_of(found.items(0)));
  });
}

step list_items(call& in) {
  auto what = read_of(in);
  // Here Apollo reports both errors at once, each with its operation.
  std::string faults;
  if (in.number("size", 1) <= 0)
    faults = "findItemsByNamespace.size: size should be positive number";
  if (in.number("page", 0) < 0)
    faults.append(faults.empty() ? "" : ", ")
        .append("findItemsByNamespace.page: page should be positive or 0");
  in.require(faults.empty(), faults);
  take_page(in, 50, *what.mutable_items());
  return lookup<domain>(what, [page = what.items()](call&, const Found& found) {
    return ok(json::object{{"page", page.skip() / page.size()},
                           {"size", page.size()},
                           {"total", found.total()},
                           {"content", views_of(found.items())}});
  });
}

step list_branch_items(call& in) {
  auto what = read_of(in);
  what.set_branch(in.path("branchName"));
  return lookup<domain>(what, [](call&, const Found& found) {
    return ok(views_of(found.items()));
  });
}

step put_item(call& in, Change& what, std::string_view named) {
  auto& item = *what.mutable_put()->mutable_item();
  item = taken(in, item_of(in.body()));
  in.require(model::apollo::utf16_units(item.comment()) <= 256,
             "Comment length should not exceed 256 characters");
  *what.mutable_by() = in.author(named);
  item_list items;
  *items.Add() = item;
  return if_well_formed(
      in, std::move(items),
      propose<domain>(what, [](call&, const domain::changed& done) {
        return done.has_item() ? ok(view_of(done.item())) : ok();
      }));
}

step create_item(call& in) {
  auto what = change_of(in);
  const auto creator = in.text(in.body(), "dataChangeCreatedBy");
  in.require(!blank(in.text(in.body(), "key"))
                 && (!in.is_by_consumer() || !blank(creator)),
             "key and dataChangeCreatedBy should not be null or empty");
  what.mutable_put()->set_may_create(true);
  return put_item(in, what, creator);
}

step update_item(call& in) {
  auto what = change_of(in);
  const bool creates = in.flag("createIfNotExists", false);
  const auto key = in.text(in.body(), "key");
  const auto creator = in.text(in.body(), "dataChangeCreatedBy");
  auto editor = in.text(in.body(), "dataChangeLastModifiedBy");
  if (creates && blank(editor))
    editor = creator;
  in.require(!blank(key) && in.can_name_author(editor),
             "key and dataChangeLastModifiedBy can not be empty");
  in.require(key == key_in_path(in),
             "Key in path and payload is not consistent");
  in.require(!creates || in.can_name_author(creator),
             "dataChangeCreatedBy is required when createIfNotExists is true");
  what.mutable_put()->set_may_create(creates);
  what.mutable_put()->set_may_update(true);
  return put_item(in, what, editor);
}

step delete_item(call& in) {
  auto what = change_of(in);
  what.set_erase(key_in_path(in));
  *what.mutable_by() = in.author();
  return propose<domain>(what);
}

/// The body's `format`, else the namespace's.
std::string_view format_in_body(call& in) {
  const auto written = in.text(in.body(), "format");
  const auto format =
      format_of(blank(written) ? in.place.name() : "." + written);
  in.require(blank(written) || same_letters(written, format),
             "invalid namespace format:" + written);
  return format;
}

const common::json_value* text_in_body(call& in) {
  const auto* text = in.body().find("configText");
  in.require(text != nullptr && text->is(common::json_kind::text),
             "configText is required and must be a string");
  return text;
}

/// Reads the stored items, if there are any, and then parses the text.
step parse_text(call& in, std::string_view format,
                const common::json_value* text,
                std::function<step(call&, item_list&)> then) {
  auto what = read_of(in);
  what.mutable_items()->set_size(~0U);
  return ask<domain>(
      what, [format, text, next = std::move(then)](call&, const Found& found) {
        return checking_step<item_list>(
            [format, text, stored = found.items()](bool has_masks) {
              return items_of_text(format, text->text(), stored, has_masks);
            },
            next);
      });
}

/// Takes the lines as a list, because Apollo's text cannot express every value.
step set_lines(call& in, const json_value& list) {
  auto change = change_of(in);
  auto& lines = *change.mutable_text()->mutable_lines();
  lines = taken(in, items_of_list(list));
  *change.mutable_by() = in.author(in.text(in.body(), "operator"));
  return if_well_formed(in, lines, propose<domain>(change));
}

step set_text(call& in) {
  if (const auto* list = in.body().find("items");
      list != nullptr && in.body().find("configText") == nullptr)
    return set_lines(in, *list);
  auto what = change_of(in);
  const auto format = format_of(in.place.name());
  const auto named = format_in_body(in);
  in.require(named == format
                 || (named.starts_with('y') && format.starts_with('y')),
             "the format of this namespace is " + std::string(format));
  const auto* text = text_in_body(in);
  what.mutable_text()->set_namespace_id(
      static_cast<std::uint64_t>(in.number(in.body(), "namespaceId")));
  *what.mutable_by() = in.author(in.text(in.body(), "operator"));
  return parse_text(in, format, text, [what](call&, item_list& lines) mutable {
    what.mutable_text()->mutable_lines()->Swap(&lines);
    return propose<domain>(what);
  });
}

step check_text(call& in) {
  in.need(right::modify);
  const auto format = format_in_body(in);
  return parse_text(in, format, text_in_body(in),
                    [](call&, item_list&) { return ok(); });
}

step revert_items(call& in) {
  in.need(right::modify);
  auto what = change_of(in);
  what.mutable_revert();
  *what.mutable_by() = in.author();
  return propose<domain>(what);
}

ap::items::Sync sync_in_body(call& in, right on_each) {
  ap::items::Sync out;
  const auto* targets = in.body().find("syncToNamespaces");
  const auto* items = in.body().find("syncItems");
  if (targets == nullptr || targets->items().empty() || items == nullptr
      || std::cmp_greater(targets->items().size(), domain::targets_max)) {
    in.require(false, "request model is invalid: it needs syncItems, and 1 to "
                          + std::to_string(domain::targets_max)
                          + " syncToNamespaces");
    return out;
  }
  for (const auto& target : targets->items()) {
    const auto app = in.text(target, "appId");
    const auto place = model::apollo::place_of(
        in.env(in.text(target, "env")), app.empty() ? in.place.app() : app,
        in.text(target, "clusterName"), in.text(target, "namespaceName"));
    in.require(!place.cluster().empty() && !place.name().empty(),
               "request model is invalid: each of syncToNamespaces needs "
               "clusterName and namespaceName");
    if (!in.fault())
      in.need(on_each, place);
    *out.add_targets() = place;
  }
  *out.mutable_items() = taken(in, items_of_list(*items));
  return out;
}

json::object view_of_difference(const Found::Difference& difference) {
  const auto plain = [](const ap::Item& one) {
    return json::object{{"key", one.key()},
                        {"value", one.value()},
                        {"type", one.type()},
                        {"comment", one.comment()},
                        {"lineNum", one.line()}};
  };
  json::array updated;
  for (const auto& one : difference.changes().updated())
    updated.push_back(plain(one.is()));
  const auto& target = difference.target();
  json::object out{{"code", 0},
                   {"namespace",
                    {{"appId", target.app()},
                     {"env", target.env()},
                     {"clusterName", target.cluster()},
                     {"namespaceName", target.name()}}}};
  out["createItems"] = views_of(difference.changes().created(), plain);
  out["updateItems"] = std::move(updated);
  out["deleteItems"] = json::array{};
  if (difference.is_missing())
    out["message"] =
        "namespace not exist for " + model::apollo::in_words(target);
  return out;
}

step compare_items(call& in) {
  in.need(right::read);
  auto what = read_of(in);
  *what.mutable_compare() = sync_in_body(in, right::read);
  return lookup<domain>(what, [](call&, const Found& found) {
    return ok(views_of(found.differences(), view_of_difference));
  });
}

step sync_items(call& in) {
  in.need(right::modify);
  auto what = change_of(in);
  *what.mutable_sync() = sync_in_body(in, right::modify);
  for (const auto& target : what.sync().targets())
    in.require(same_letters(target.app(), in.place.app())
                   && same_letters(target.name(), in.place.name()),
               "request model is invalid: syncToNamespaces must have the "
               "appId and namespaceName of the path");
  *what.mutable_by() = in.author();
  std::vector<expected_revision> expected;
  const auto listed = in.body()["syncToNamespaces"].items();
  for (const auto& target : what.sync().targets())
    expected.push_back(
        {target, in.text(listed[expected.size()], "expectedRevision")});
  return if_unchanged(
      in, if_well_formed(in, what.sync().items(), propose<domain>(what)),
      std::move(expected));
}

/// Separate routes would shadow the items that have these words as keys.
step act_on_items(call& in) {
  const auto action = in.path("action");
  in.only_reads = action == "diff" || action == "validation";
  if (action == "diff")
    return compare_items(in);
  if (action == "synchronize")
    return sync_items(in);
  if (action == "validation")
    return check_text(in);
  if (action == "revocation")
    return conditional<revert_items>(in);
  return fail(errc::invalid_argument,
              "POST is supported only for items/diff, items/synchronize, "
              "items/validation and items/revocation");
}

/// Inside a commit, Apollo uses another time format.
json::object view_in_commit(const ap::Item& item) {
  const auto time = [](std::uint64_t unix_ms) {
    return utc_text(unix_ms).substr(0, 19).replace(10, 1, " ");
  };
  auto out = view_of(item);
  out["id"] = item.id();
  out["lineNum"] = item.line();
  out["dataChangeCreatedTime"] = time(item.stamps().created_ms());
  out["dataChangeLastModifiedTime"] = time(item.stamps().modified_ms());
  return out;
}

json::object view_of_commit(const ap::Place& place, const ap::Commit& commit) {
  json::object sets;
  sets["createItems"] = views_of(commit.created(), view_in_commit);
  auto& updates = sets["updateItems"].emplace_array();
  for (const auto& one : commit.updated())
    updates.push_back(json::object{{"oldItem", view_in_commit(one.was())},
                                   {"newItem", view_in_commit(one.is())}});
  sets["deleteItems"] = views_of(commit.deleted(), view_in_commit);
  json::object out{{"changeSets", json::serialize(sets)},
                   {"appId", place.app()},
                   {"clusterName", place.cluster()},
                   {"namespaceName", place.name()}};
  if (!commit.comment().empty())
    out["comment"] = commit.comment();
  add_stamps(out, commit.stamps());
  return out;
}

step list_commits(call& in) {
  auto what = read_of(in);
  take_page(in, 10, *what.mutable_commits());
  what.mutable_commits()->set_key(to_utf8(in.query("key")));
  return lookup<domain>(what, [](call&, const Found& found) {
    return worker_step<http::response>(
        [found] {
          json::array out;
          for (const auto& one : found.commits())
            out.push_back(view_of_commit(found.place(), one));
          return ok(std::move(out));
        },
        [](call&, http::response& answer) { return std::move(answer); });
  });
}

using enum http::method;

constexpr std::array rows{
    row<list_items, right::read>(get, APOLLO_NAMESPACE "/items"),
    row<conditional<create_item>, right::modify>(post,
                                                 APOLLO_NAMESPACE "/items"),
    row<conditional<set_text>, right::modify>(put, APOLLO_NAMESPACE "/items"),
    row<get_item, right::read>(get, APOLLO_NAMESPACE "/items/{key}"),
    row<conditional<update_item>, right::modify>(put, APOLLO_NAMESPACE
                                                 "/items/{key}"),
    row<conditional<delete_item>, right::modify>(del, APOLLO_NAMESPACE
                                                 "/items/{key}"),
    row<act_on_items, in_operation>(post, APOLLO_NAMESPACE "/items/{action}"),
    row<get_item, right::read>(get,
                               APOLLO_NAMESPACE "/encodedItems/{encodedKey}"),
    row<conditional<update_item>, right::modify>(put, APOLLO_NAMESPACE
                                                 "/encodedItems/{encodedKey}"),
    row<conditional<delete_item>, right::modify>(del, APOLLO_NAMESPACE
                                                 "/encodedItems/{encodedKey}"),
    row<list_branch_items, right::read>(get, APOLLO_NAMESPACE
                                        "/branches/{branchName}/items"),
    row<namespace_locks::show, right::read>(get, APOLLO_NAMESPACE "/lock"),
    row<namespace_locks::acquire, right::modify>(post,
                                                 APOLLO_NAMESPACE "/lock"),
    row<namespace_locks::release, right::modify>(del, APOLLO_NAMESPACE "/lock"),
    row<list_commits, right::read, audience::people>(get, APOLLO_APP_NAMESPACE
                                                     "/commits"),
    row<search_by_text, any_caller, audience::people>(get, APOLLO_V1
                                                      "/apps/search/by-text"),
};

} // namespace item_api
} // namespace

std::span<const common::route> item_routes() {
  return item_api::rows;
}

} // namespace muster::apollo
