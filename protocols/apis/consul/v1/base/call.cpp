#include "protocols/apis/consul/v1/base/call.hpp"

#include <algorithm>

#include "actors/core/base/text.hpp"
#include "actors/core/catalog/watched_rows.hpp"
#include "actors/core/consul_acl/refusal.hpp"
#include "protocols/apis/consul/v1/base/values.hpp"

namespace muster::consul::v1 {

void refuse(unsigned status, std::string text) {
  throw refused{status, std::move(text)};
}

bool call::has(std::string_view parameter) const {
  return query.find(parameter).has_value();
}

std::string_view call::get(std::string_view parameter) const {
  return query.get(parameter);
}

std::vector<std::string_view> call::all(std::string_view parameter) const {
  std::vector<std::string_view> out;
  for (const auto& [key, value] : query.all())
    if (key == parameter)
      out.push_back(value);
  return out;
}

std::optional<std::uint64_t> call::number(std::string_view parameter) const {
  const auto text = query.find(parameter);
  if (!text)
    return std::nullopt;
  if (const auto value = parse_number<std::uint64_t>(*text))
    return value;
  const bool is_digits =
      !text->empty() && text->find_first_not_of("0123456789") == text->npos;
  refuse(500, "strconv.ParseUint: parsing " + quote(*text)
                  + (is_digits ? ": value out of range" : ": invalid syntax"));
}

std::string call::named(std::string_view missing) const {
  if (name.empty())
    refuse(400, std::string(missing));
  return std::string(name);
}

bool call::may(action action, kind of, std::string_view thing) const {
  checked = std::max(checked, action);
  return !at.acl_enabled
         || (who && who->caller.may(action, acl::resource(of, thing)));
}

void call::require(action action, kind of, std::string_view thing) const {
  if (!may(action, of, thing))
    refuse(403, acl::refusal(who ? who->caller : access::caller{}, action, of,
                             thing));
}

bool call::shows(kind of, std::string_view thing) {
  const bool is_shown = may(action::read, of, thing);
  is_filtered |= !is_shown;
  return is_shown;
}

bool call::reports_filtered() const {
  return is_filtered && who && who->caller.who->name != acl::anonymous;
}

reply&& reply::of(const catalog::table_snapshot& in,
                  std::string_view group) && {
  index = std::max({index, in.index_of(group), std::uint64_t{1}});
  watches.push_back(catalog::name_of_group(group));
  return std::move(*this);
}

reply&& reply::of(const catalog::merged_snapshot& in,
                  std::string_view group) && {
  index = std::max(index, in.index_of(group));
  return std::move(*this).of(in.stored(), group);
}

reply&& reply::of_documents(const call& c, std::string_view sort) && {
  return std::move(*this).of(*c.stored, groups::index_of_documents(sort));
}

reply&& reply::when(wait_end ends) && {
  ends_wait = ends;
  return std::move(*this);
}

reply json_reply(std::string json, unsigned status) {
  return {.status = status, .type = json_type, .body = std::move(json)};
}

reply text_reply(std::string text, unsigned status) {
  return {.status = status, .type = text_type, .body = std::move(text)};
}

reply flag_reply(bool is_so) {
  return json_reply(is_so ? "true" : "false");
}

reply after(pb::CatalogChange change, std::function<reply(call&)> then,
            std::string_view prefix) {
  return {
      .effect = std::move(change),
      .then = [next = std::move(then), prefix](call& c, const outcome& done) {
        if (done.code != errc::ok)
          refuse(500, std::string(prefix) + done.message);
        return next(c);
      }};
}

reply after(pb::CatalogChange change, reply fixed, std::string_view prefix) {
  return after(
      std::move(change), [said = std::move(fixed)](call&) { return said; },
      prefix);
}

} // namespace muster::consul::v1
