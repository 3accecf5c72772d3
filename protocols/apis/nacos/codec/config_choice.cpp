#include "protocols/apis/nacos/codec/config_choice.hpp"

#include "actors/api/connection.hpp"
#include "actors/core/base/ascii.hpp"
#include "actors/core/config/lists.hpp"
#include "protocols/base/http/http_types.hpp"

namespace muster::nacos {

namespace {

constexpr std::string_view tag_label = "Vipserver-Tag";
/// SDKs put it before the labels that their application gives them.
constexpr std::string_view own_prefix = "app_";

bool same_exactly(std::string_view a, std::string_view b) {
  return a == b;
}

using comparison = bool (*)(std::string_view, std::string_view);

std::string_view label_of(const http::request& request, std::string_view name,
                          comparison same) {
  if (same(name, "ClientIp"))
    return request.source_ip();
  if (same(name, "AppName"))
    return request.header("Client-AppName");
  if (same(name, "ClientVersion"))
    return request.header("Client-Version");
  if (same(name, tag_label))
    return request.header(tag_label);
  std::string_view value;
  config::any_element(
      request.header("Client-Labels"), ",", [&](std::string_view one) {
        const auto sign = one.find('=');
        if (sign != one.npos
            && same(ascii::trim(one.substr(0, sign), " "), name))
          value = ascii::trim(one.substr(sign + 1), " ");
        return !value.empty();
      });
  return value;
}

std::string_view label_of(const api::client_info& client, std::string_view name,
                          comparison same) {
  if (same(name, "ClientIp"))
    return client.client_ip;
  if (same(name, "AppName"))
    return client.app;
  if (same(name, "ClientVersion"))
    return client.version;
  const auto prefix = same(name, tag_label) ? std::string_view{} : own_prefix;
  for (const auto& [given, value] : client.labels)
    if (given.starts_with(prefix)
        && same(std::string_view(given).substr(prefix.size()), name))
      return value;
  return {};
}

config::labels reader_of(const client_labels& labels) {
  return {labels.source_ip, labels.asked_tag, labels.own_tag, labels.value_of,
          labels.value_in_any_case};
}

void note_read(const gray_version& rollout, const client_labels& labels,
               frontend::config_read kind) {
  const std::string_view selection = rollout.expression;
  frontend::config_reader reader{
      .key = labels.source_ip,
      .zone = config::zone_of(reader_of(labels)),
      .process = labels.connection,
      .kind = kind,
      .is_stream = labels.client != nullptr,
      .has_listened = labels.has_listened,
      // The seed, which identifies the rollout.
      .subject = selection.substr(0, selection.find(' '))};
  if (labels.client != nullptr) {
    reader.app = labels.client->app;
    reader.program = labels.client->version;
  } else if (labels.request != nullptr) {
    reader.app = labels.request->header("Client-AppName");
    reader.program = labels.request->header("User-Agent");
  }
  // A name outlasts an upgrade of the SDK, and tells its users apart.
  if (!reader.app.empty() && reader.app != "unknown")
    reader.program = reader.app;
  frontend::note_reader(selection, reader);
  if (labels.marks != nullptr)
    labels.marks->try_emplace(std::string(reader.subject), reader);
}

} // namespace

client_labels labels_of(const http::request& request,
                        std::string_view asked_tag) {
  return {request.source_ip(), asked_tag, request.header(tag_label),
          [&request](std::string_view name) {
            return label_of(request, name, same_exactly);
          },
          [&request](std::string_view name) {
            return label_of(request, name, ascii::equal_ignoring_case);
          }, {}, &request};
}

client_labels labels_of(const api::client_info& client,
                        std::string_view asked_tag, std::string_view own_tag) {
  return {client.client_ip, asked_tag, own_tag,
          [&client](std::string_view name) {
            return label_of(client, name, same_exactly);
          },
          [&client](std::string_view name) {
            return label_of(client, name, ascii::equal_ignoring_case);
          },
          client.connection_id, nullptr, &client};
}

std::pair<std::string, std::string> as_stream_label(std::string_view name,
                                                    std::string_view value) {
  return {std::string(name == tag_label ? "" : own_prefix).append(name),
          std::string(value)};
}

std::unique_ptr<api::client_info>
declared_labels(const http::request& request) {
  api::client_info info;
  info.app = request.header("Client-AppName");
  info.version = request.header("Client-Version");
  if (const auto tag = request.header(tag_label); !tag.empty())
    info.labels.push_back(as_stream_label(tag_label, tag));
  config::any_element(
      request.header("Client-Labels"), ",", [&](std::string_view label) {
        if (const auto sign = label.find('='); sign != label.npos)
          info.labels.push_back(
              as_stream_label(ascii::trim(label.substr(0, sign), " "),
                              ascii::trim(label.substr(sign + 1), " ")));
        return false;
      });
  if (info.app.empty() && info.version.empty() && info.labels.empty())
    return nullptr;
  return std::make_unique<api::client_info>(std::move(info));
}

std::string_view carried_tag(const api::client_info& client) {
  return label_of(client, tag_label, same_exactly);
}

config::choice preview_choice(const config_snapshot* snapshot,
                              const client_labels& labels) {
  return config::choose(snapshot, reader_of(labels));
}

bool chosen_version::beta() const noexcept {
  return gray && gray->rule_type == config::address_rule;
}

bool chosen_version::tagged() const noexcept {
  return gray && gray->rule_type == config::tag_rule;
}

chosen_version choose_version(const config_snapshot* snapshot,
                              const client_labels& labels) {
  const auto chosen = preview_choice(snapshot, labels);
  if (chosen.rollout != nullptr)
    note_read(*chosen.rollout, labels, frontend::config_read::download);
  return {chosen.body, chosen.gray};
}

bool is_current(const config_snapshot* snapshot, const client_labels& labels,
                std::optional<std::string_view> held) {
  const auto chosen = preview_choice(snapshot, labels);
  const bool is_same =
      held == (chosen.body ? std::string_view{chosen.body->md5} : "");
  if (chosen.rollout != nullptr)
    note_read(*chosen.rollout, labels,
              is_same ? frontend::config_read::confirmation
                      : frontend::config_read::outdated);
  return is_same;
}

std::string_view type_of(const config_snapshot& snapshot,
                         const chosen_version& chosen) noexcept {
  const auto& version =
      chosen.gray && snapshot.formal ? *snapshot.formal : *chosen.body;
  return version.type.empty() ? std::string_view{"text"} : version.type;
}

} // namespace muster::nacos
