// What the clients of Nacos get.
#include <format>
#include <utility>

#include "actors/core/base/join.hpp"
#include "actors/core/base/md5.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/apis/bridge/verify/comparison.hpp"

namespace muster::bridge::verify {

namespace {
namespace of_nacos {

using common::json_kind;
using common::json_value;

constexpr std::size_t configs_per_page = 500;

const json_value& payload_of(const json_value& response) {
  return response.find("code") == nullptr ? response : response["data"];
}

/// Nacos 3 has other names for the same things.
const json_value& first_of(const json_value& object, std::string_view name,
                           std::string_view other_name) {
  return object.find(name) != nullptr ? object[name] : object[other_name];
}

result<std::span<const json_value>> rows_of(const json_value& response,
                                            std::string_view member) {
  const auto& payload = payload_of(response);
  const auto& rows = payload.is(json_kind::array) ? payload : payload[member];
  if (!rows.is(json_kind::array))
    return fail(errc::invalid_argument, "its response has no list");
  return rows.items();
}

std::string name_of(const json_value& host) {
  const auto ip = host["ip"].text();
  return std::format("{}{}{}:{}", ip.contains(':') ? "[" : "", ip,
                     ip.contains(':') ? "]" : "", host["port"].text());
}

attributes attributes_of(const json_value& host, double weight) {
  std::map<std::string_view, std::string_view> metadata;
  for (const auto& entry : host["metadata"].members())
    if (!is_mark(entry.name))
      metadata[entry.name] = entry.value.text();
  return {{"weights", std::format("{:.2f}", weight)},
          {"clusters", std::string(host["clusterName"].text())},
          {"metadata", std::format("{}", metadata)}};
}

class services final : public survey {
public:
  services(std::string space, std::string bridge_id)
      : space_(std::move(space)), bridge_id_(std::move(bridge_id)) {}

  async<void> list(source& server, subject_map& into) override {
    const json_reader add = [&](const json_value& response) -> result<void> {
      const auto rows = rows_of(response, "pageItems");
      MUSTER_TRY(rows);
      for (const auto& row : *rows)
        add_service(row, into);
      return {};
    };
    const bool is_v3 = server.has_v3();
    parameters query{{"namespaceId", space_},
                     {"withInstances", "true"},
                     {"pageNo", is_v3 ? "1" : "0"},
                     {"pageSize", "100000"}};
    co_return co_await get_json(
        server, is_v3 ? "/v3/admin/ns/service/list" : "/v1/ns/catalog/services",
        std::move(query), add);
  }

  async<answer> read(source& server, const subject& wanted) override {
    const auto& group = wanted.name_parts[0];
    const auto& name = wanted.name_parts[1];
    const bool is_v3 = server.has_v3();
    parameters query{{"namespaceId", space_},
                     {"groupName", group},
                     {"serviceName", is_v3 ? name : group + "@@" + name}};
    // Without this parameter, Nacos 3.0 lists only the default cluster.
    if (is_v3 && !wanted.clusters.empty())
      query.emplace_back("clusterName", join(wanted.clusters, ","));
    answer served;
    const json_reader add = [&](const json_value& response) -> result<void> {
      const auto hosts = rows_of(response, "hosts");
      MUSTER_TRY(hosts);
      for (const auto& host : *hosts)
        if (const auto weight = parse_number<double>(host["weight"].text());
            host["healthy"].text() == "true" && weight > 0
            && host["enabled"].text() != "false"
            && !is_of_other_bridge(host["metadata"]["muster.source"].text(),
                                   bridge_id_))
          served[name_of(host)] = attributes_of(host, weight.value_or(0));
      return {};
    };
    MUSTER_CO_TRY(co_await get_json(
        server, is_v3 ? "/v3/client/ns/instance/list" : "/v1/ns/instance/list",
        std::move(query), add, true));
    co_return served;
  }

  std::vector<std::string> compare(const subject& compared, answer old_system,
                                   answer muster) const override {
    return compare_instances(compared, old_system, muster);
  }

private:
  void add_service(const json_value& row, subject_map& into) const {
    const std::string group(row["groupName"].text());
    const std::string name(first_of(row, "serviceName", "name").text());
    auto& service = into[space_ + '/' + group + '/' + name];
    service.name_parts = {group, name};
    for (const auto& cluster : row["clusterMap"].members())
      for (const auto& host : cluster.value["hosts"].items()) {
        service.clusters.emplace(cluster.name);
        if (host["healthy"].text() != "true" && host["valid"].text() != "true")
          service.unhealthy.insert(name_of(host));
        else if (!is_of_other_bridge(host["metadata"]["muster.source"].text(),
                                     bridge_id_))
          service.has_running_provider = true;
      }
  }

  const std::string space_, bridge_id_;
};

class configs final : public survey {
public:
  configs(std::string space, std::set<std::string> own_copies)
      : space_(std::move(space)), own_copies_(std::move(own_copies)) {}

  async<void> list(source& server, subject_map& into) override {
    std::size_t rows_read = configs_per_page;
    const json_reader add = [&](const json_value& response) -> result<void> {
      const auto rows = rows_of(response, "pageItems");
      MUSTER_TRY(rows);
      rows_read = rows->size();
      for (const auto& row : *rows) {
        const std::string group(first_of(row, "groupName", "group").text());
        const std::string data_id(row["dataId"].text());
        // Each side encrypts these with its own keys.
        if (!data_id.starts_with("cipher-"))
          into[space_ + '/' + group + '/' + data_id].name_parts = {group,
                                                                   data_id};
      }
      return {};
    };
    for (std::size_t page = 1; rows_read == configs_per_page; ++page) {
      auto query = name(server, {}, {});
      query.emplace_back("search", "accurate");
      query.emplace_back("pageNo", std::to_string(page));
      query.emplace_back("pageSize", std::to_string(configs_per_page));
      MUSTER_CO_TRY(co_await get_json(
          server, server.has_v3() ? "/v3/admin/cs/config/list" : v1_path,
          std::move(query), add));
    }
    co_return result<void>();
  }

  async<answer> read(source& server, const subject& wanted) override {
    auto query = name(server, wanted.name_parts[0], wanted.name_parts[1]);
    answer served;
    const char* item = "main";
    const json_reader add = [&](const json_value& response) {
      const auto& version = payload_of(response);
      if (version["content"].is(json_kind::text))
        served[item]["content"] = plain_md5_hex(version["content"].text());
      return result<void>();
    };
    if (server.has_v3()) {
      MUSTER_CO_TRY(
          co_await get_json(server, "/v3/client/cs/config", query, add, true));
    } else {
      const auto response = co_await server.get(v1_path, query);
      MUSTER_CO_TRY(response);
      if (response->status != 404) {
        MUSTER_CO_TRY(require_success(*response));
        served[item]["content"] = plain_md5_hex(response->body);
      }
    }
    item = "gray";
    query.emplace_back("beta", "true");
    MUSTER_CO_TRY(co_await get_json(
        server, server.has_v3() ? "/v3/admin/cs/config/beta" : v1_path,
        std::move(query), add, true));
    co_return served;
  }

  std::vector<std::string> compare(const subject& compared, answer old_system,
                                   answer muster) const override {
    if (old_system.empty()
        && own_copies_.contains(join(compared.name_parts, "/")))
      return {};
    return compare_versions(old_system, muster, "beta");
  }

private:
  static constexpr const char* v1_path = "/v1/cs/configs";

  parameters name(const source& server, const std::string& group,
                  const std::string& data_id) const {
    if (server.has_v3())
      return {
          {"namespaceId", space_}, {"groupName", group}, {"dataId", data_id}};
    return {{"tenant", space_ == "public" ? "" : space_},
            {"group", group},
            {"dataId", data_id}};
  }

  const std::string space_;
  const std::set<std::string> own_copies_;
};

} // namespace of_nacos
} // namespace

std::unique_ptr<survey> nacos_services(std::string space,
                                       std::string bridge_id) {
  return std::make_unique<of_nacos::services>(std::move(space),
                                              std::move(bridge_id));
}

std::unique_ptr<survey> nacos_configs(std::string space,
                                      std::set<std::string> own_copies) {
  return std::make_unique<of_nacos::configs>(std::move(space),
                                             std::move(own_copies));
}

} // namespace muster::bridge::verify
