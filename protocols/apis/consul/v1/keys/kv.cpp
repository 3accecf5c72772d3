#include "protocols/apis/consul/v1/keys/kv.hpp"

#include <algorithm>

#include "actors/core/base/base64.hpp"
#include "actors/core/catalog/watched_rows.hpp"
#include "actors/core/consul_acl/refusal.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/base/lengths.hpp"

namespace muster::consul::v1 {

namespace {
namespace kv_api {

constexpr std::string_view missing_key = "Missing key name";

void refuse_conflicts(const call& c,
                      std::initializer_list<std::string_view> flags) {
  if (std::ranges::count_if(flags, [&](auto one) { return c.has(one); }) < 2)
    return;
  auto given = c.query.all();
  std::ranges::sort(given);
  std::string text;
  for (const auto& [name, value] : given)
    if (name != "token")
      text += (text.empty() ? "" : "&") + common::url_encode(name) + '='
              + common::url_encode(value);
  refuse(400, "Conflicting flags: " + text + '\n');
}

/// The cost is proportional to the output, because folder contents are skipped.
void list_keys(call& c, key_listing& into) {
  std::string_view folder_of_configs;
  if (c.name.empty() && !into.has_values() && c.get("separator") == "/"
      && is_config(c, c.at.config_prefix)
      && c.may(action::read, kind::key, acl::configs))
    folder_of_configs = c.at.config_prefix;
  // Consul lacks this parameter: it lists only the keys that a session locks.
  const auto holder = c.get("locked-by");
  for (std::optional<std::string> from(c.name); from;)
    c.stored->keys().visit(
        *std::exchange(from, std::nullopt), [&](const catalog::key& one) {
          if (!one.name.starts_with(c.name))
            return false;
          if (!folder_of_configs.empty() && one.name > folder_of_configs)
            into.add(std::exchange(folder_of_configs, {}), {});
          if ((!holder.empty() && one.record.session() != holder)
              || !c.shows(kind::key, one.name))
            return true;
          if (const auto folder = into.add(one.name, one.record);
              !folder.empty()) {
            from = folder;
            ++from->back(); // UTF-8 has no byte 0xff
          }
          return !from;
        });
  if (!folder_of_configs.empty())
    into.add(folder_of_configs, {});
}

reply get(call& c) {
  if (is_config(c, c.name))
    return {.effect = handed_over::config};
  key_listing found(c);
  if (found.is_of_prefix()) {
    if (c.at.key_list_policy)
      c.require(action::list, kind::key, c.name);
    list_keys(c, found);
    auto out = found.finish(c.stored->index_below(c.name));
    out.watches.push_back(catalog::name_below(c.name));
    return out;
  }
  c.require(action::read, kind::key, c.named(missing_key));
  const auto one = c.stored->keys().find(c.name);
  if (one)
    found.add(one->name, one->record);
  auto out = found.finish(one ? one->record.modify_index()
                              : c.stored->index_of_missing(c.name));
  out.watches.push_back(catalog::name_of_key(c.name));
  return out;
}

reply propose(pb::KvOp op) {
  pb::CatalogChange change;
  *change.mutable_txn()->add_ops()->mutable_kv() = std::move(op);
  return {.effect = std::move(change), .then = [](call&, const outcome& done) {
            pb::TxnResult said;
            if (done.code != errc::ok || !said.ParseFromString(done.data))
              refuse(500, "raft apply failed: " + done.message);
            if (!said.failures().empty() && !said.failures(0).is_condition())
              refuse(500, "raft apply failed: " + said.failures(0).why());
            return flag_reply(said.failures().empty());
          }};
}

reply put(call& c) {
  pb::KvOp op;
  op.set_key(c.named(missing_key));
  refuse_conflicts(c, {"cas", "acquire", "release"});
  op.set_flags(c.number("flags").value_or(0));
  if (const auto index = c.number("cas")) {
    op.set_verb(pb::KvOp::CAS);
    op.set_index(*index);
  } else if (const bool locks = c.has("acquire"); locks || c.has("release")) {
    op.set_verb(locks ? pb::KvOp::LOCK : pb::KvOp::UNLOCK);
    op.set_session(std::string(c.get(locks ? "acquire" : "release")));
  }
  limit_body(c, "kv_max_value_size");
  if (op.verb() != pb::KvOp::UNLOCK)
    limit_length("Key", op.key(), key_length_max);
  if (is_config(c, c.name))
    return {.effect = handed_over::config};
  refuse_reserved_key(c, c.name, 403);
  c.require(action::write, kind::key, c.name);
  op.set_value(std::string(c.body));
  return propose(std::move(op));
}

reply erase(call& c) {
  refuse_conflicts(c, {"recurse", "cas"});
  const auto index = c.number("cas");
  if (is_config(c, c.name))
    return {.effect = handed_over::config};
  pb::KvOp op;
  op.set_key(std::string(c.name));
  if (c.has("recurse")) {
    require_tree(c, c.name);
    op.set_verb(pb::KvOp::DELETE_TREE);
  } else {
    c.require(action::write, kind::key, c.named(missing_key));
    op.set_verb(index ? pb::KvOp::DELETE_CAS : pb::KvOp::DELETE);
    op.set_index(index.value_or(0));
  }
  return propose(std::move(op));
}

/// Without these parameters, `export` and `import` are ordinary keys.
template <reply (*OfKey)(call&)>
reply transfer_or(call& c) {
  if (c.has("namespaceId") || c.has("target"))
    return {.effect = handed_over::key_transfer};
  return OfKey(c);
}

constexpr endpoint table[] = {
    {"GET", "/v1/kv/{key...}", get, reads(kind::key), blocks | scoped},
    {"PUT", "/v1/kv/{key...}", put, writes(kind::key),
     blind | scoped | frequent},
    {"DELETE", "/v1/kv/{key...}", erase, writes(kind::key),
     blind | scoped | frequent},
    {"GET", "/v1/kv/export", transfer_or<get>, reads(kind::key),
     blocks | scoped},
    {"PUT", "/v1/kv/import", transfer_or<put>, writes(kind::key),
     blind | scoped | frequent | accepts_large_body},
    // A fixed path hides the pattern above for all methods.
    {"PUT", "/v1/kv/export", put, writes(kind::key), blind | scoped | frequent},
    {"DELETE", "/v1/kv/export", erase, writes(kind::key),
     blind | scoped | frequent},
    {"GET", "/v1/kv/import", get, reads(kind::key), blocks | scoped},
    {"DELETE", "/v1/kv/import", erase, writes(kind::key),
     blind | scoped | frequent},
};

} // namespace kv_api
} // namespace

endpoint_list kv_endpoints() {
  return kv_api::table;
}

void limit_body(const call& c, std::string_view setting) {
  if (c.body.size() > value_bytes_max)
    refuse(413, "Request body(" + std::to_string(c.body.size())
                    + " bytes) too large, max size: "
                    + std::to_string(value_bytes_max)
                    + " bytes. See "
                      "https://www.consul.io/docs/agent/config/config-files#"
                    + std::string(setting) + '.');
}

void write_key(common::json_out& out, std::string_view name,
               const pb::KvRecord& record) {
  out.object()
      .member("LockIndex", record.lock_index())
      .member("Key", name)
      .member("Flags", record.flags())
      .member_raw("Value",
                  record.value().empty()
                      ? "null"
                      : '"' + encode(base64::plain, record.value()) + '"');
  if (!record.session().empty())
    out.member("Session", record.session());
  out.member("CreateIndex", record.create_index())
      .member("ModifyIndex", record.modify_index())
      .end();
}

/// Without ACLs, this API would bypass the Nacos accounts.
bool serves_configs(const api_context& at) {
  return !at.config_prefix.empty() && (at.acl_enabled || !at.has_accounts);
}

bool has_keys_below_config_prefix(const call& c) {
  return c.stored->keys().newest_below(c.at.config_prefix) != 0;
}

/// Existing plain keys take precedence over configs.
bool is_config(const call& c, std::string_view key) {
  return serves_configs(c.at) && key.starts_with(c.at.config_prefix)
         && !has_keys_below_config_prefix(c);
}

void refuse_reserved_key(const call& c, std::string_view key, unsigned status) {
  const auto& prefix = c.at.config_prefix;
  if (!prefix.empty() && key.starts_with(prefix)
      && !has_keys_below_config_prefix(c))
    refuse(status,
           "Keys below " + prefix
               + " are reserved for Nacos configs, which need "
                 "consul.acl.enabled while accounts are on. To store plain "
                 "keys there, change consul.config-prefix");
}

void require_tree(const call& c, std::string_view prefix) {
  c.count_as_checked();
  if (c.who && !c.who->permissions.may_all(action::write, kind::key, prefix))
    refuse(403, acl::refusal(c.who->caller, action::write, kind::key, prefix));
}

key_listing::key_listing(const call& c)
    : asked_(c), names_only_(c.has("keys")),
      is_of_prefix_(names_only_ || c.has("recurse")),
      is_raw_(!is_of_prefix_ && c.has("raw")),
      separator_(c.query.get("separator", c.get("seperator"))) {
  out_.array();
}

std::string_view key_listing::add(std::string_view name,
                                  const pb::KvRecord& record) {
  is_empty_ = false;
  if (is_raw_) {
    body_ = record.value();
  } else if (!names_only_) {
    write_key(out_, name, record);
  } else if (const auto at = name.find(separator_, asked_.name.size());
             separator_.empty() || at == name.npos) {
    out_.value(name);
  } else {
    const auto folder = name.substr(0, at + separator_.size());
    if (folder != last_)
      out_.value(last_ = folder);
    return folder;
  }
  return {};
}

reply key_listing::finish(std::uint64_t index) {
  reply out{.status = 404};
  if (is_raw_ && !is_empty_) {
    out = {.type = "text/plain", .body = std::move(body_)};
    out.headers.emplace_back("Content-Security-Policy", "sandbox");
  } else if (!is_empty_ || (names_only_ && asked_.name.empty())) {
    out_.end();
    out = json_reply(std::move(body_));
  }
  out.index = std::max<std::uint64_t>(index, 1);
  return out;
}

} // namespace muster::consul::v1
