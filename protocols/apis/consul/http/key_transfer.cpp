#include "protocols/apis/consul/http/key_transfer.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/model/keys.hpp"
#include "protocols/apis/consul/http/audit_details.hpp"
#include "protocols/apis/consul/http/config_keys.hpp"
#include "protocols/apis/consul/http/value_encoding.hpp"
#include "protocols/apis/consul/v1/base/lengths.hpp"
#include "protocols/apis/consul/v1/base/values.hpp"
#include "protocols/apis/consul/v1/keys/kv.hpp"
#include "protocols/base/async/run_all.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul {

namespace {
namespace key_transfer {

using common::json_kind;
using v1::refuse;

constexpr std::size_t entries_max = 100'000;
/// The limit on the JSON text. It equals the default limit of a request body,
/// so that an export is not too large to import.
constexpr std::size_t list_bytes_max = std::size_t{32} << 20U;
constexpr std::size_t txn_operations_max = 128;

struct entry {
  std::string key;
  std::uint64_t flags = 0;
  std::string value;
};

std::string_view namespace_of(const v1::call& c) {
  const auto given = c.get("namespaceId");
  if (given.contains('/'))
    refuse(400, "Invalid namespaceId " + v1::quote(given)
                    + ": it must not contain a slash");
  return given.empty() ? public_namespace : given;
}

/// False for plain keys. Refuses where configs are not available as keys.
bool targets_configs(const v1::call& c) {
  const auto target = c.query.get("target", "config");
  if (target == "kv")
    return false;
  if (target != "config")
    refuse(400, "Invalid target " + v1::quote(target) + ": use config or kv");
  if (c.at.config_prefix.empty())
    refuse(403, "Nacos configs are not available through the Consul API, "
                "because consul.config-prefix is empty");
  if (!v1::serves_configs(c.at))
    refuse(403, "Permission denied: this cluster has accounts, so Nacos "
                "configs need a token (consul.acl.enabled)");
  // ACL rules that were written for those keys must not apply to configs.
  if (v1::has_keys_below_config_prefix(c))
    refuse(409, "Nacos configs are not available through the Consul API, "
                "because plain keys exist below "
                    + c.at.config_prefix
                    + ". Delete them, or change consul.config-prefix");
  return true;
}

// -- export -------------------------------------------------------------------

/// Configs get Batata's field names, and keys those of `consul kv export`.
class export_list {
public:
  explicit export_list(bool of_configs) : of_configs_(of_configs) {
    out_.array();
  }
  export_list(const export_list&) = delete;

  void add(std::string_view key, std::uint64_t flags, std::string_view value) {
    out_.object()
        .member(of_configs_ ? "Key" : "key", key)
        .member(of_configs_ ? "Flags" : "flags", flags)
        .member(of_configs_ ? "Value" : "value", encode(base64::plain, value))
        .end();
    if (++count_ > entries_max || body_.size() >= list_bytes_max)
      refuse(400, "The export exceeds 100000 entries or 32 MiB; select fewer "
                  "keys with ?prefix=");
  }

  v1::reply finish() {
    out_.end();
    auto list = v1::json_reply(std::move(body_));
    list.index = 1;
    return std::move(list).when(v1::wait_end::at_once);
  }

private:
  const bool of_configs_;
  std::size_t count_ = 0;
  std::string body_;
  common::json_out out_{body_};
};

awaitable<v1::reply> export_configs(const effects& by, v1::call& c) {
  export_list list(true);
  const config_visitor add = [&list](std::string_view key,
                                     std::string_view content) {
    list.add(key, 0, content);
  };
  co_await visit_configs(by, c, namespace_of(c), c.get("prefix"), add);
  co_return list.finish();
}

v1::reply export_keys(v1::call& c) {
  const auto prefix = c.get("prefix");
  if (c.at.key_list_policy)
    c.require(v1::action::list, v1::kind::key, prefix);
  export_list list(false);
  c.stored->keys().visit(prefix, [&](const catalog::key& one) {
    if (!one.name.starts_with(prefix))
      return false;
    if (c.shows(v1::kind::key, one.name))
      list.add(one.name, one.record.flags(), one.record.value());
    return true;
  });
  return list.finish();
}

// -- reading an import --------------------------------------------------------

value_encoding encoding_of(const v1::call& c) {
  const auto name = c.query.get("encoding", "auto");
  const auto encoding = value_encoding_named(name);
  if (!encoding)
    refuse(400, "Invalid encoding " + v1::quote(name)
                    + ": use auto, base64 or text");
  return *encoding;
}

/// Output of `GET /v1/kv/?recurse`, which can be imported, has these fields.
bool is_ignored_field(std::string_view name) {
  return name == "LockIndex" || name == "Session" || name == "CreateIndex"
         || name == "ModifyIndex";
}

entry read_entry(const common::json_value& given, value_encoding encoding) {
  if (!given.is(json_kind::object))
    refuse(400, "it must be an object with Key, Flags and Value");
  entry out;
  for (const auto& [name, value] : given.members()) {
    const bool is_key = common::same_letters(name, "Key");
    if (is_key || common::same_letters(name, "Value")) {
      if (!value.is(json_kind::text) && !value.is(json_kind::null))
        refuse(400, std::string(name) + " must be a string");
      if (is_key)
        out.key = value.text();
      else if (auto bytes = decode_value(value.text(), encoding))
        out.value = std::move(*bytes);
      else
        refuse(400, std::string(name) + " is not valid Base64");
    } else if (common::same_letters(name, "Flags")) {
      const auto flags = parse_number<std::uint64_t>(value.text());
      if (!flags)
        refuse(400, std::string(name) + " must be an unsigned integer");
      out.flags = *flags;
    } else if (!is_ignored_field(name)) {
      v1::limit_length("A field name", name);
      refuse(400, "unknown field " + v1::quote(name));
    }
  }
  if (out.key.empty())
    refuse(400, "Key is missing");
  v1::limit_length("Key", out.key, v1::key_length_max);
  v1::limit_length("Value", out.value, v1::value_bytes_max);
  return out;
}

/// Passes each entry to `accept`, which refuses it or returns its full key.
template <class Accept>
void read_entries(const v1::call& c, const Accept& accept) {
  const auto encoding = encoding_of(c);
  const auto list =
      common::parse_json(c.body, {.text_bytes_max = list_bytes_max});
  if (!list)
    refuse(400, "Nothing was imported: " + list.error().message);
  if (!(*list)->is(json_kind::array) || (*list)->items().size() > entries_max)
    refuse(400, "Nothing was imported: the body must be a JSON list of at most "
                "100000 entries");
  std::set<std::string> seen;
  for (const auto& item : (*list)->items()) {
    auto where = "entry " + std::to_string(seen.size() + 1);
    try {
      auto one = read_entry(item, encoding);
      where += " (" + v1::quote(one.key) + ')';
      if (!seen.insert(accept(std::move(one))).second)
        refuse(400, "an earlier entry has the same key");
    } catch (const v1::refused& why) {
      refuse(why.status, "Nothing was imported: " + where + ": " + why.text);
    }
  }
}

// -- import -------------------------------------------------------------------

v1::reply imported(std::size_t count) {
  std::string body;
  common::json_out out(body);
  out.object().member("successCount", count);
  out.member("skipCount", 0).member("failCount", 0);
  out.key("failData").array().end().end();
  return v1::json_reply(std::move(body));
}

v1::reply interrupted(std::size_t written, std::size_t count,
                      const error& why) {
  auto out = cluster_error_reply(why);
  out.body = "The import stopped after " + std::to_string(written) + " of "
             + std::to_string(count)
             + " entries and can be repeated: " + out.body;
  return out;
}

/// Completes `DATAID` or `GROUP/DATAID` to a full key.
std::string full_config_key(std::string_view space, const std::string& key) {
  const auto slashes = std::ranges::count(key, '/');
  if (slashes >= 2)
    return key;
  return std::string(space) + (slashes == 0 ? "/DEFAULT_GROUP/" : "/") + key;
}

using config_write = std::shared_ptr<const pb::Command>;

std::size_t wave_size(std::span<const config_write> rest) {
  std::size_t count = 0;
  for (std::size_t bytes = 0;
       count < std::min(rest.size(), common::in_flight_writes_max)
       && bytes < common::in_flight_write_bytes_max;
       ++count)
    bytes += rest[count]->config_value().content().size();
  return count;
}

awaitable<v1::reply> import_configs(const effects& by, const v1::call& c) {
  const auto space = namespace_of(c);
  const auto known = co_await config_namespaces(by);
  std::vector<config_write> writes;
  std::vector<std::string> keys;
  read_entries(c, [&](const entry& one) {
    auto key = full_config_key(space, one.key);
    writes.push_back(checked_config_write(c, key, one.value, one.flags, known));
    keys.push_back(key);
    return key;
  });
  co_await check_config_contents(by, writes);
  std::size_t written = 0;
  while (written < writes.size()) {
    const auto rest = std::span(writes).subspan(written);
    const common::numbered_step step = [&](std::size_t at) {
      return propose_config_write(by, rest[at]);
    };
    const auto outcomes = co_await common::run_all(wave_size(rest), step);
    for (std::size_t at = 0; at < outcomes.size(); ++at)
      if (outcomes[at] && c.changed != nullptr)
        c.changed->add("config", keys[written + at]);
    for (const auto& outcome : outcomes) {
      if (!outcome)
        co_return interrupted(written, writes.size(), outcome.error());
      ++written;
    }
  }
  co_return imported(written);
}

awaitable<v1::reply> import_keys(const effects& by, const v1::call& c) {
  std::vector<pb::CatalogChange> changes;
  std::size_t count = 0;
  std::size_t bytes = 0;
  read_entries(c, [&](entry one) {
    if (v1::is_config(c, one.key))
      refuse(400, "keys below " + c.at.config_prefix
                      + " are Nacos configs; import them with target=config");
    v1::refuse_reserved_key(c, one.key, 403);
    c.require(v1::action::write, v1::kind::key, one.key);
    // No change is larger than a transaction that a client could send.
    const auto size = one.key.size() + one.value.size();
    if (changes.empty() || bytes + size > v1::value_bytes_max
        || std::cmp_equal(changes.back().txn().ops_size(),
                          txn_operations_max)) {
      changes.emplace_back();
      bytes = 0;
    }
    bytes += size;
    ++count;
    auto& op = *changes.back().mutable_txn()->add_ops()->mutable_kv();
    op.set_key(one.key);
    op.set_flags(one.flags);
    op.set_value(std::move(one.value));
    return std::move(one.key);
  });
  std::size_t written = 0;
  for (const auto& change : changes) {
    const auto done = co_await by.change(change);
    if (!done)
      co_return interrupted(written, count, done.error());
    pb::TxnResult txn;
    if (done->code != errc::ok || !txn.ParseFromString(done->data))
      co_return interrupted(written, count, {errc::internal, done->message});
    if (!txn.failures().empty())
      co_return interrupted(written, count,
                            {errc::internal, txn.failures(0).why()});
    if (c.changed != nullptr)
      describe_change(change, *c.changed);
    written += static_cast<std::size_t>(change.txn().ops_size());
  }
  co_return imported(written);
}

} // namespace key_transfer
} // namespace

awaitable<v1::reply> transfer_keys(const effects& by, v1::call& c,
                                   http::method verb) {
  const bool of_configs = key_transfer::targets_configs(c);
  const common::held_permit permit(by.parts.transfer_permits);
  if (!permit)
    v1::refuse(429, "Too many imports and exports are running; retry later");
  if (verb == http::method::get && of_configs)
    co_return co_await key_transfer::export_configs(by, c);
  if (verb == http::method::get)
    co_return key_transfer::export_keys(c);
  if (of_configs)
    co_return co_await key_transfer::import_configs(by, c);
  co_return co_await key_transfer::import_keys(by, c);
}

} // namespace muster::consul
