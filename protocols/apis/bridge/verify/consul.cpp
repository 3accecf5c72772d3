// What the clients of Consul get. With `stale`, each server answers by itself.
#include <algorithm>
#include <format>
#include <utility>

#include "actors/core/base/join.hpp"
#include "actors/core/base/md5.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/core/base/split.hpp"
#include "protocols/apis/bridge/verify/comparison.hpp"

namespace muster::bridge::verify {

namespace {
namespace of_consul {

using common::json_kind;
using common::json_value;

/// The item of an answer that says that an instance is only in maintenance.
constexpr const char* idle_item = "";

std::string address_of(const json_value& entry) {
  const auto own = entry["Service"]["Address"].text();
  // Newer versions omit the port 0.
  const auto port = entry["Service"]["Port"].text();
  return std::format("{}:{}",
                     own.empty() ? entry["Node"]["Address"].text() : own,
                     port.empty() ? "0" : port);
}

/// Consul refuses some metadata of Nacos clients, so a copy has it as tags.
attributes attributes_of(const json_value& entry, bool warns) {
  const auto& service = entry["Service"];
  std::vector<std::string_view> tags;
  std::set<std::string> metadata, labels;
  for (const auto& tag : service["Tags"].items()) {
    tags.push_back(tag.text());
    if (tag.text().contains('=') && !tag.text().starts_with("preserved.")
        && !tag.text().starts_with("muster."))
      labels.emplace(tag.text());
  }
  for (const auto& [key, value] : service["Meta"].members()) {
    if (is_mark(key))
      continue;
    const auto pair = std::format("{}={}", key, value.text());
    metadata.insert(pair);
    if (key != "external-source" && key != "nacos-cluster"
        && !key.starts_with("consul."))
      labels.insert(pair);
  }
  return {
      {"IDs", std::string(service["ID"].text())},
      {"node addresses", std::string(entry["Node"]["Address"].text())},
      {"tags", std::format("{}", tags)},
      {"metadata", std::format("{}", metadata)},
      {"labels", std::format("{}", labels)},
      {"warning", warns ? "true" : ""},
      {"weights",
       std::string(service["Weights"][warns ? "Warning" : "Passing"].text())}};
}

class services final : public survey {
public:
  explicit services(std::string bridge_id) : bridge_id_(std::move(bridge_id)) {}

  async<void> list(source& server, subject_map& into) override {
    const json_reader add = [&into](const json_value& names) -> result<void> {
      if (names.find("consul") == nullptr)
        return fail(errc::invalid_argument, "it does not list itself");
      for (const auto& service : names.members())
        if (const std::string name(service.name); name != "consul")
          into["public/DEFAULT_GROUP/" + name].name_parts = {name};
      return {};
    };
    parameters query{{"stale", "true"}};
    co_return co_await get_json(server, "/v1/catalog/services",
                                std::move(query), add);
  }

  async<answer> read(source& server, const subject& wanted) override {
    answer served;
    const json_reader add = [&](const json_value& entries) -> result<void> {
      if (!entries.is(json_kind::array))
        return fail(errc::invalid_argument, "its response is not a list");
      for (const auto& entry : entries.items())
        add_instance(entry, served);
      return {};
    };
    parameters query{{"stale", "true"}};
    MUSTER_CO_TRY(co_await get_json(
        server, "/v1/health/service/" + percent_encode(wanted.name_parts[0]),
        std::move(query), add));
    co_return served;
  }

  std::vector<std::string> compare(const subject& compared, answer old_system,
                                   answer muster) const override {
    auto service = compared;
    service.has_running_provider =
        old_system.erase(idle_item) + muster.erase(idle_item) != 0;
    // A Nacos client has no ID, node or tags, so each side makes up its own.
    for (auto& [instance, own] : muster)
      if (own["IDs"].starts_with("nacos-"))
        for (const auto* attribute :
             {"IDs", "node addresses", "tags", "metadata"})
          own.erase(attribute);
      else
        own.erase("labels");
    return compare_instances(service, by_address(std::move(old_system)),
                             by_address(std::move(muster)));
  }

private:
  void add_instance(const json_value& entry, answer& served) const {
    const auto& service = entry["Service"];
    // Proxies and gateways belong to the mesh of their own side.
    if (!service["Kind"].text().empty()
        || is_of_other_bridge(service["Meta"]["muster.source"].text(),
                              bridge_id_))
      return;
    bool warns = false;
    bool is_disabled = false;
    for (const auto& check : entry["Checks"].items()) {
      const auto status = check["Status"].text();
      if (check["CheckID"].text().contains("_maintenance"))
        is_disabled = true;
      else if (status != "passing" && status != "warning")
        return;
      warns = warns || status == "warning";
    }
    if (is_disabled)
      served[idle_item];
    else
      served[std::format("{} with the ID {}", address_of(entry),
                         service["ID"].text())] = attributes_of(entry, warns);
  }

  /// Only the further instances at one address keep their ID in their name.
  static answer by_address(answer instances) {
    answer out;
    for (auto& [name, values] : instances) {
      const auto address = name.substr(0, name.find(' '));
      out[out.contains(address) ? name : address] = std::move(values);
    }
    return out;
  }

  const std::string bridge_id_;
};

class keys final : public survey {
public:
  explicit keys(std::string prefix) : prefix_(std::move(prefix)) {}

  async<void> list(source& server, subject_map& into) override {
    auto& values = values_[&server];
    values.clear();
    const json_reader add = [&](const json_value& items) -> result<void> {
      if (!items.is(json_kind::array))
        return fail(errc::invalid_argument, "its response is not a list");
      for (const auto& item : items.items()) {
        const std::string key(item["Key"].text());
        const auto flags = item["Flags"].text();
        into[key].name_parts = {key};
        values[key] = {{"value", plain_md5_hex(item["Value"].text())},
                       {"flags", std::string(flags)}};
        // A lock or a semaphore belongs to the sessions of its own side.
        if (!item["Session"].text().empty() || flags == "3304740253564472344"
            || flags == "16210313421097356768")
          locks_.insert(key);
      }
      return {};
    };
    parameters query{{"recurse", "true"}, {"stale", "true"}};
    co_return co_await get_json(
        server, "/v1/kv/" + join(split(prefix_, '/'), "/", percent_encode),
        std::move(query), add, true);
  }

  async<answer> read(source& server, const subject& wanted) override {
    answer served;
    const auto& values = values_[&server];
    if (const auto found = values.find(wanted.name_parts[0]);
        found != values.end() && !locks_.contains(found->first))
      served["main"] = found->second;
    co_return served;
  }

  std::vector<std::string> compare(const subject& /*compared*/,
                                   answer old_system,
                                   answer muster) const override {
    return compare_versions(old_system, muster, {});
  }

  bool reads_from_memory() const override { return true; }

private:
  const std::string prefix_;
  std::map<const source*, answer> values_;
  std::set<std::string> locks_;
};

} // namespace of_consul
} // namespace

std::unique_ptr<survey> consul_services(std::string bridge_id) {
  return std::make_unique<of_consul::services>(std::move(bridge_id));
}

std::unique_ptr<survey> consul_keys(std::string prefix) {
  return std::make_unique<of_consul::keys>(std::move(prefix));
}

} // namespace muster::bridge::verify
