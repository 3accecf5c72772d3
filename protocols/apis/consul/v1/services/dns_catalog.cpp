#include "protocols/apis/consul/v1/services/dns_catalog.hpp"

#include <algorithm>
#include <cstring>

#include "actors/core/catalog/names.hpp"
#include "protocols/apis/consul/v1/acl/resolution.hpp"
#include "protocols/apis/consul/v1/services/datacenters.hpp"
#include "protocols/apis/consul/v1/services/queries.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::v1 {

namespace {

/// The slot in a service's render cache; the HTTP API uses the first two.
constexpr std::size_t dns_slot = 2;

/// Points into the snapshot that it was built from.
struct entry {
  listed_instance shown;
  const catalog::instance* of = nullptr;
};
static_assert(std::is_trivially_copyable_v<entry>);

/// Formats the node's metadata according to RFC 1464.
std::vector<std::string> txt_records(const pb::HostRecord& one) {
  std::vector<std::string> out;
  for (const auto& [key, value] : one.meta()) {
    auto& text = out.emplace_back();
    if (!groups::lower(key).starts_with("rfc1035-")) {
      for (const char c : key)
        text.append(c == '`' || c == '=' ? "`" : "").push_back(c);
      text += '=';
    }
    text += value;
  }
  std::ranges::sort(out);
  return out;
}

listed_node listed(const pb::HostRecord& one) {
  return {one.name(), one.address(), txt_records(one)};
}

/// Serializes the instances so that they can be cached with their service.
std::string pack(const instances& all, bool with_critical = false) {
  std::string out;
  for (const auto* each : all) {
    const auto status = status_of(*each);
    if (status == pb::CheckRecord::CRITICAL && !with_critical)
      continue;
    const auto& what = *each->what;
    entry one{{}, each};
    one.shown.host = what.address();
    if (what.address().empty()) {
      one.shown.host = each->on->record->address();
      one.shown.node = each->on->record->name();
    }
    one.shown.address = ip_address::parse(one.shown.host);
    one.shown.port = static_cast<std::uint16_t>(what.port());
    one.shown.warning = status == pb::CheckRecord::WARNING;
    one.shown.weight = static_cast<std::uint16_t>(
        one.shown.warning ? what.weight_warning() : what.weight_passing());
    out.append(reinterpret_cast<const char*>(&one), sizeof one);
  }
  return out;
}

class packed_list : public instance_list {
public:
  packed_list(const call& c, render_cache::bytes entries)
      : stored_(c.stored), services_(c.selected), remote_(c.remote),
        entries_(std::move(entries)) {}
  packed_list(const call& c, std::string entries)
      : packed_list(c,
                    std::make_shared<const std::string>(std::move(entries))) {}

  std::size_t size() const override { return entries_->size() / sizeof(entry); }
  listed_instance at(std::size_t i) const override { return get(i).shown; }
  bool has_tag(std::size_t i, std::string_view tag) const override {
    return v1::has_tag(*get(i).of->what, tag);
  }
  std::optional<std::uint16_t>
  named_port(std::size_t i, std::string_view name) const override {
    for (const auto& port : get(i).of->what->ports())
      if (common::same_letters(port.name(), name))
        return static_cast<std::uint16_t>(port.port());
    return std::nullopt;
  }
  std::optional<listed_node> described_node(std::size_t i) const override {
    const auto& on = *get(i).of->on->record;
    return on.meta().empty() ? std::nullopt : std::optional(listed(on));
  }
  std::string_view zone(std::size_t i) const override {
    const auto& one = *get(i).of;
    for (const auto* meta : {&one.what->meta(), &one.on->record->meta()})
      if (const auto found = meta->find("zone"); found != meta->end())
        return found->second;
    return {};
  }
  std::string_view datacenter() const override {
    return remote_ ? remote_->name : std::string_view();
  }

private:
  entry get(std::size_t i) const {
    entry out;
    std::memcpy(&out, entries_->data() + i * sizeof out, sizeof out);
    return out;
  }

  /// The entries point into these.
  catalog::table_snapshot_ptr stored_;
  std::vector<std::shared_ptr<const catalog::service>> services_;
  remote_ptr remote_;
  render_cache::bytes entries_;
};

class query_list final : public packed_list {
public:
  query_list(call& c, const json::object& query)
      : packed_list(c, pack(run_query(c, query, {}).found, true)),
        service_(string_at(query, {"Service", "Service"})),
        ttl_(read_duration(string_at(query, {"DNS", "TTL"}))) {}

  std::optional<std::uint32_t> ttl() const override {
    if (!ttl_)
      return std::nullopt;
    return static_cast<std::uint32_t>(*ttl_ / std::chrono::seconds{1});
  }
  bool is_sorted() const override { return true; }
  std::string_view service_name() const override { return service_; }

private:
  std::string service_;
  result<nanoseconds> ttl_;
};

std::shared_ptr<const token> token_of_dns(const call& c) {
  if (!c.secret.empty()) // A host agent brings its own.
    return resolve_token(c, c.secret);
  const auto secret = c.at.dns_token.load();
  return resolve_token(c, secret ? *secret : "");
}

class dns_catalog final : public member_nodes {
public:
  using list_ptr = std::shared_ptr<const instance_list>;

  dns_catalog(std::shared_ptr<const api_context> at,
              std::function<void(call&)> refresh, remote_ptr of = {})
      : at_(std::move(at)), refresh_(std::move(refresh)),
        remote_(std::move(of)) {}

  std::shared_ptr<const consul::catalog>
  of_datacenter(std::string_view name) const override {
    auto other = find_datacenter({*at_, none_}, name);
    return other
               ? std::make_shared<dns_catalog>(at_, refresh_, std::move(other))
               : nullptr;
  }

  list_ptr service(std::string_view name) const override {
    return asking([&](call& c) -> list_ptr {
      if (const auto whole = service_if_fully_visible(c, name)) {
        auto kept = whole->rendered.find(dns_slot);
        if (!kept)
          kept = whole->rendered.keep(dns_slot,
                                      pack(instances_in(c, *whole, name)));
        c.selected.push_back(whole);
        return std::make_shared<packed_list>(c, std::move(kept));
      }
      const auto found = instances_of(c, name, false);
      return found.empty() ? nullptr
                           : std::make_shared<packed_list>(c, pack(found));
    });
  }

  list_ptr in_mesh(std::string_view name) const override {
    return asking([&](call& c) {
      return std::make_shared<packed_list>(c,
                                           pack(instances_of(c, name, true)));
    });
  }

  list_ptr query(std::string_view name,
                 const std::optional<ip_address>& client_ip) const override {
    const auto address = client_ip ? client_ip->text() : std::string{};
    return asking([&](call& c) {
      const auto found = find_query(c, name);
      if (found && client_ip && string_at(*found, {"Service", "Near"}) == "_ip")
        c.from = address;
      return found ? std::make_shared<query_list>(c, *found) : nullptr;
    });
  }

  std::optional<ip_address> virtual_ip(std::string_view name) const override {
    return asking([&](call& c) {
      const auto one = find_document(c, virtual_ips, groups::lower(name));
      return one && c.shows(kind::service, groups::lower(name))
                 ? ip_address::parse(string_at(*one, "Address"))
                 : std::nullopt;
    });
  }

  std::optional<listed_node> node(std::string_view name) const override {
    return asking([&](call& c) {
      const auto one = c.merged->find_bare_host(name);
      return one && c.shows(kind::node, one->record->name())
                 ? std::optional(listed(*one->record))
                 : std::nullopt;
    });
  }

  std::optional<listed_node> node_at(const ip_address& address) const override {
    const auto text = address.text();
    if (auto implicit = node(v1::catalog::host_name_of(text)))
      return implicit;
    return asking([&](call& c) {
      std::optional<listed_node> out;
      c.stored->hosts_at(text, [&](const v1::catalog::host& one) {
        if (c.shows(kind::node, one.record->name()))
          out = listed(*one.record);
        return !out;
      });
      return out;
    });
  }

  /// Like Consul, this returns only the first service.
  std::vector<std::string>
  services_at(const ip_address& address) const override {
    return asking([text = address.text()](call& c) {
      std::vector<std::string> out;
      c.stored->instances_at(text, [&](const v1::catalog::instance& one) {
        if (c.shows(kind::service, one.what->name()))
          out = {one.what->name()};
        return out.empty();
      });
      return out;
    });
  }

  std::vector<listed_node> all() const override {
    return asking([](call& c) {
      std::vector<listed_node> out;
      for (const auto* each :
           instances_of(c, v1::catalog::server_service, false))
        if (status_of(*each) != pb::CheckRecord::CRITICAL)
          out.push_back(listed(*each->on->record));
      return out;
    });
  }

private:
  /// A rejected or unparsable query is treated as not found.
  template <class Read>
  std::invoke_result_t<Read, call&> asking(Read read) const {
    call c{*at_, none_};
    c.from = "localhost"; // `_agent` is this node
    refresh_(c);
    try {
      if (!c.stored)
        return {};
      if (at_->acl_enabled)
        c.who = token_of_dns(c);
      if (remote_)
        enter_copy(c, remote_);
      return read(c);
    } catch (...) {
      return {};
    }
  }

  const std::shared_ptr<const api_context> at_;
  const std::function<void(call&)> refresh_;
  const remote_ptr remote_; ///< null for this datacenter
  const common::params none_;
};

} // namespace

std::shared_ptr<const member_nodes>
make_dns_catalog(std::shared_ptr<const api_context> at,
                 std::function<void(call&)> refresh) {
  return std::make_shared<dns_catalog>(std::move(at), std::move(refresh));
}

bool dns_may_read(call& c, std::string_view service) {
  const auto found = c.stored ? c.stored->find_service(service) : nullptr;
  if (!found)
    return false;
  try {
    c.who = token_of_dns(c);
  } catch (const refused&) {
    return false;
  }
  return std::ranges::all_of(found->instances, [&c](const auto& each) {
    return c.may(action::read, kind::service, each.what->name())
           && c.may(action::read, kind::node, each.on->record->name());
  });
}

} // namespace muster::consul::v1
