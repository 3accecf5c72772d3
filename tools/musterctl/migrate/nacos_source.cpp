#include "tools/musterctl/migrate/nacos_source.hpp"

#include <cstdio>
#include <ctime>
#include <set>

#include <boost/json.hpp>

#include "actors/core/base/md5.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/model/config/fields.hpp"
#include "actors/core/model/keys.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "protocols/outbound/blocking.hpp"
#include "storage/sql/rows.hpp"

namespace muster::ctl {

namespace {

namespace json = boost::json;
using imports::record;
using storage::sql::must;
using sql_row = storage::sql::row;

struct nacos_endpoint {
  outbound::request request; ///< its path is the context path
  /// v1 lists configs with their contents.
  outbound::call_options options{.timeout = milliseconds{60'000},
                                 .body_bytes_max = 256U << 20U,
                                 .proxies = nullptr};
};

constexpr const char* page_size = "100";

/// The paths and parameter names of an API version. Queries always include the
/// parameters that only v1 needs.
struct api_version {
  const char *login, *spaces, *users, *roles, *permissions;
  const char *configs, *config, *client_config, *beta, *changes, *change;
  const char *space_parameter, *group_parameter;
};
constexpr api_version v1{.login = "/v1/auth/login",
                         .spaces = "/v1/console/namespaces",
                         .users = "/v1/auth/users",
                         .roles = "/v1/auth/roles",
                         .permissions = "/v1/auth/permissions",
                         .configs = "/v1/cs/configs",
                         .config = "/v1/cs/configs",
                         .client_config = "/v1/cs/configs",
                         .beta = "/v1/cs/configs",
                         .changes = "/v1/cs/history",
                         .change = "/v1/cs/history",
                         .space_parameter = "tenant",
                         .group_parameter = "group"};
constexpr api_version v3{.login = "/v3/auth/user/login",
                         .spaces = "/v3/admin/core/namespace/list",
                         .users = "/v3/auth/user/list",
                         .roles = "/v3/auth/role/list",
                         .permissions = "/v3/auth/permission/list",
                         .configs = "/v3/admin/cs/config/list",
                         .config = "/v3/admin/cs/config",
                         .client_config = "/v3/client/cs/config",
                         .beta = "/v3/admin/cs/config/beta",
                         .changes = "/v3/admin/cs/history/list",
                         .change = "/v3/admin/cs/history",
                         .space_parameter = "namespaceId",
                         .group_parameter = "groupName"};

/// Maps a response field to its database column.
std::string column_of(std::string_view member) {
  static const std::map<std::string_view, std::string_view> renamed{
      {"id", "nid"},
      {"dataId", "data_id"},
      {"group", "group_id"},
      {"groupName", "group_id"},
      {"tenant", "tenant_id"},
      {"namespaceId", "tenant_id"},
      {"namespace", "tenant_id"},
      {"namespaceShowName", "tenant_name"},
      {"namespaceDesc", "tenant_desc"},
      {"encryptedDataKey", "encrypted_data_key"},
      {"createTime", "gmt_create"},
      {"createdTime", "gmt_create"},
      {"modifyTime", "gmt_modified"},
      {"lastModified", "gmt_modified"},
      {"lastModifiedTime", "gmt_modified"},
      {"createUser", "src_user"},
      {"srcUser", "src_user"},
      {"createIp", "src_ip"},
      {"srcIp", "src_ip"},
      {"betaIps", "beta_ips"},
      {"grayName", "gray_name"},
      {"grayRule", "gray_rule"},
      {"opType", "op_type"},
      {"publishType", "publish_type"},
      {"extInfo", "ext_info"}};
  for (const auto& field : model::config_fields)
    if (member == field.about.nacos_name)
      return std::string(field.about.sql_column);
  const auto found = renamed.find(member);
  return std::string(found == renamed.end() ? member : found->second);
}

/// Converts "2024-01-31T10:00:00.123+08:00". A number is returned unchanged.
std::string unix_ms_of(const std::string& time) {
  std::tm parts{};
  const char* end = ::strptime(time.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  if (end == nullptr)
    return time;
  std::string rest = end;
  int ms = 0;
  if (rest.starts_with('.')) {
    ms = parse_number<int>(rest.substr(1, 3)).value_or(0);
    rest.erase(0, 4);
  }
  std::tm zone{};
  ::strptime(rest.c_str(), "%z", &zone);
  return std::to_string((::timegm(&parts) - zone.tm_gmtoff) * 1000 + ms);
}

sql_row row_of(const json::value& item) {
  sql_row out;
  if (const auto* members = item.if_object())
    for (const auto& each : *members) {
      const auto& value = each.value();
      if (value.is_null() || value.is_structured())
        continue;
      const auto column = column_of(each.key());
      const auto text = value.is_string() ? std::string(value.get_string())
                                          : json::serialize(value);
      out[column] = column.starts_with("gmt_") ? unix_ms_of(text) : text;
    }
  return out;
}

parameters with(parameters all, const char* name, const std::string& value) {
  all.emplace_back(name, value);
  return all;
}

std::string text_of_column(const sql_row& one, std::string_view column) {
  const auto found = one.find(column);
  return found == one.end() ? std::string() : found->second;
}

/// A Nacos with an encryption plugin decrypts `cipher-` configs for its API,
/// but still reports the MD5 of the ciphertext that it stores.
bool may_be_decrypted(const sql_row& one) {
  if (!text_of_column(one, "data_id").starts_with("cipher-"))
    return false;
  const auto md5 = text_of_column(one, "md5");
  return md5.empty() ? !text_of_column(one, "encrypted_data_key").empty()
                     : md5 != plain_md5_hex(text_of_column(one, "content"));
}

/// Throws `state_error`.
class nacos_reader {
public:
  nacos_reader(nacos_endpoint base, const imports::record_sink& take,
               const refusal_sink& refuse)
      : base_(std::move(base)), take_(take), refuse_(refuse) {}

  void log_in(const std::string& user, const secret& password) {
    const auto form =
        encoded({{"username", user}, {"password", password.text}});
    auto answer = call(v3.login, {}, form);
    if (answer.status != 200)
      if (auto older = call(v1.login, {}, form); older.status != 404)
        answer = std::move(older);
    const auto token =
        row_of(data_in(answer, "the login request"))["accessToken"];
    if (token.empty() || !std::ranges::all_of(token, [](char c) {
          return c > ' ' && c < 127;
        }))
      failed("the login request", "no token");
    base_.request.headers.emplace_back("Authorization", "Bearer " + token);
  }

  void read_all() {
    const auto first = call(v3.spaces, {});
    const bool is_old = first.status == 404 || first.status == 501;
    api_ = is_old ? v1 : v3;
    const auto spaces = is_old ? get(v1.spaces, {}) : data_in(first, v3.spaces);
    if (!spaces.is_array())
      failed(api_.spaces,
             "something other than a list; does the URL end in /nacos?");
    for (const auto& each : spaces.get_array())
      if (auto one = row_of(each);
          !one["tenant_id"].empty() && one["tenant_id"] != public_namespace)
        give(record::kSpace, one);
    for (const auto& [kind, path] : {std::pair{record::kUser, api_.users},
                                     {record::kRole, api_.roles},
                                     {record::kPermission, api_.permissions}})
      for (const auto& each : list(path, {{"username", ""}, {"role", ""}}))
        give(kind, each);
    for (const auto& each : spaces.get_array()) {
      const auto space = row_of(each)["tenant_id"];
      for (auto& one : list(api_.configs, key_of(space, "", "")))
        read_config(key_of(space, one["group_id"], one["data_id"]));
    }
  }

private:
  parameters key_of(const std::string& space, const std::string& group,
                    const std::string& data_id) const {
    return {{api_.space_parameter, space},
            {api_.group_parameter, group},
            {"dataId", data_id}};
  }

  void read_config(const parameters& key) {
    auto config = row_of(get(api_.config, with(key, "show", "all")));
    // Some versions decrypt for clients too, so `give` checks the MD5 again.
    if (may_be_decrypted(config) && config.contains("md5"))
      config["content"] = content_for_clients(key);
    give(record::kConfig, config);
    give(record::kGray, row_of(get(api_.beta, with(key, "beta", "true"))));
    std::set<std::uint64_t> nids;
    for (auto& each : list(api_.changes, key))
      nids.insert(parse_number<std::uint64_t>(each["nid"]).value_or(0));
    for (const auto nid : nids)
      give(record::kHistory,
           row_of(get(api_.change, with(key, "nid", std::to_string(nid)))));
  }

  /// Empty if the source does not return it.
  std::string content_for_clients(const parameters& key) const {
    auto answer = call(api_.client_config, key);
    if (answer.status != 200)
      return {};
    if (std::string_view(api_.client_config) == v1.client_config)
      return std::move(answer.body);
    return row_of(value_at(parse_or_null(answer.body), "data"))["content"];
  }

  /// An empty row means that the item does not exist or has been deleted.
  void give(imports::record_kind kind, const sql_row& one) const {
    if (one.empty())
      return;
    auto made = storage::sql::to_record(kind, one);
    if (may_be_decrypted(one))
      refuse_(made, "Nacos' API does not return the stored ciphertext; "
                    "migrate from Nacos' database instead");
    else
      must(take_(std::move(made)));
  }

  /// All pages, without contents.
  std::vector<sql_row> list(const char* path, const parameters& query) const {
    const auto paged =
        with(with(query, "search", "accurate"), "pageSize", page_size);
    std::vector<sql_row> all;
    for (int number = 1;; ++number) {
      const auto page =
          get(path, with(paged, "pageNo", std::to_string(number)));
      const auto* items = value_at(page, "pageItems").if_array();
      if (items == nullptr)
        failed(path, "something other than a page of a list");
      for (const auto& each : *items)
        all.emplace_back(row_of(each)).erase("content");
      if (items->empty()
          || all.size() >= parse_number<std::size_t>(row_of(page)["totalCount"])
                               .value_or(0))
        return all;
    }
  }

  outbound::response call(const char* path, const parameters& query,
                          const std::string& form = {}) const {
    auto request = base_.request;
    request.url.path += path;
    request.url.query = encoded(query);
    if (!form.empty()) {
      request.method = "POST";
      request.headers.emplace_back("Content-Type",
                                   "application/x-www-form-urlencoded");
      request.body = form;
    }
    return must(outbound::fetch_blocking(std::move(request), base_.options));
  }

  json::value get(const char* path, const parameters& query) const {
    return data_in(call(path, query), path);
  }

  /// Without its envelope; null if there is no such thing.
  static json::value data_in(const outbound::response& answer,
                             const char* asked) {
    if (answer.status == 404 || (answer.status == 200 && answer.body.empty()))
      return nullptr;
    boost::system::error_code broken;
    auto parsed = json::parse(answer.body, broken);
    const auto code = row_of(parsed)["code"];
    if (answer.status != 200 || broken
        || (!code.empty() && code != "0" && code != "200"))
      failed(asked, std::to_string(answer.status) + " "
                        + refusal_in(answer.status, answer.body).message);
    if (code.empty())
      return parsed;
    return value_at(parsed, "data");
  }

  [[noreturn]] static void failed(const std::string& asked,
                                  const std::string& what) {
    throw state_error{{errc::failed_precondition,
                       "the source answered " + asked + " with " + what}};
  }

  nacos_endpoint base_;
  const imports::record_sink& take_;
  const refusal_sink& refuse_;
  api_version api_ = v3;
};

result<nacos_endpoint> base_of(const migration_options& wanted) {
  std::string_view rest = wanted.from;
  const bool has_tls = rest.starts_with("https://");
  if (has_tls || rest.starts_with("http://"))
    rest.remove_prefix(rest.find('/') + 2);
  const auto slash = std::min(rest.find('/'), rest.size());
  const auto at = parse_host_port(
      rest.substr(0, slash), static_cast<std::uint16_t>(has_tls ? 443 : 80));
  if (!at || rest.find_first_of(" ?#@\r\n") != rest.npos)
    return fail(errc::invalid_argument,
                "--from: expected a URL like http://HOST:PORT/nacos");
  nacos_endpoint out;
  auto& url = out.request.url;
  url = {.is_secure = has_tls, .host = at->host, .port = at->port};
  url.path = slash == rest.size() ? "/nacos" : rest.substr(slash);
  if (url.path.ends_with('/'))
    url.path.pop_back();
  if (has_tls) {
    auto trusted = outbound::trust_store::read("--from-ca", wanted.ca);
    MUSTER_TRY(trusted);
    out.options.tls.trusted = std::move(*trusted);
  } else if (!wanted.ca.empty()) {
    return fail(errc::invalid_argument, "--from-ca needs an https:// URL");
  }
  return out;
}

} // namespace

result<void> read_nacos(const migration_options& options,
                        const secret& password,
                        const imports::record_sink& take,
                        const refusal_sink& refuse) {
  return storage::sql::guarded([&] {
    nacos_reader source(must(base_of(options)), take, refuse);
    if (!options.user.empty())
      source.log_in(options.user, password);
    source.read_all();
    std::fputs("Nacos' API does not list tag releases, capacities or the "
               "history of deleted configs; only its database has them\n",
               stderr);
  });
}

} // namespace muster::ctl
