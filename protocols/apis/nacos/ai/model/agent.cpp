#include "protocols/apis/nacos/ai/model/agent.hpp"

#include <algorithm>

#include "protocols/apis/nacos/codec/names.hpp"

namespace muster::nacos::ai::agent {

namespace {

using boost::json::kind;
using model::ai::agent::encoded_mark;
using model::ai::agent::fill;

constexpr std::size_t name_length_max = 64;

/// A name that starts with `encoded_mark` could alias another agent.
void check_name(std::string_view name) {
  if (blank(name))
    reject(fault::missing, "Required parameter `agentCard.name` not present");
  const auto is_control = [](unsigned char c) { return c < ' '; };
  if (java_length(name) > name_length_max || name.starts_with(encoded_mark)
      || std::ranges::any_of(name, is_control))
    reject(fault::invalid, "an agent name must have at most 64 printable "
                           "characters and must not start with `____:`");
}

std::string metadata_key(std::string_view member) {
  return std::string("__nacos.agent.endpoint.").append(member).append("__");
}

/// Adds the member names of both A2A 0.3 and A2A 1.0.
object in_both_forms(object face, const object& card) {
  fill(face, "transport", text_in(face, "protocolBinding"));
  fill(face, "protocolBinding", text_in(face, "transport"));
  fill(face, "protocolVersion", text_in(card, "protocolVersion"));
  return face;
}

void mirror_interfaces(object& card) {
  array all;
  for (const auto& face : array_in(card, "supportedInterfaces"))
    all.push_back(in_both_forms(object_of(face), card));
  if (!all.empty()) {
    const auto& first = object_of(all.front());
    fill(card, "url", text_in(first, "url"));
    fill(card, "preferredTransport", text_in(first, "transport"));
    fill(card, "protocolVersion", text_in(first, "protocolVersion"));
    if (!has(card, "additionalInterfaces"))
      card["additionalInterfaces"] = array(all.begin() + 1, all.end());
    return;
  }
  const object own{{"url", text_in(card, "url")},
                   {"transport", text_in(card, "preferredTransport")}};
  all.push_back(in_both_forms(own, card));
  for (const auto& face : array_in(card, "additionalInterfaces"))
    if (object_of(face) != own)
      all.push_back(in_both_forms(object_of(face), card));
  card["supportedInterfaces"] = std::move(all);
}

object interface_of(const naming::instance& host, const object& card) {
  const auto told = [&host](std::string_view member) {
    return std::string(host.metadata.get(metadata_key(member)));
  };
  const auto protocol = told("protocol");
  std::string_view scheme = protocol;
  if (scheme.empty() || same_letters(scheme, "http"))
    scheme = told("supportTls") == "true" ? "https" : "http";
  auto url = url_of(scheme, host.ip, std::to_string(host.port), told("path"));
  if (const auto query = told("query"); !query.empty())
    url.append("?").append(query);
  object out;
  out["url"] = url;
  for (const auto* member : {"transport", "protocolVersion", "tenant"})
    fill(out, member, told(member));
  fill(out, "transport", "JSONRPC");
  return in_both_forms(std::move(out), card);
}

} // namespace

service_key service_of(std::string_view space, std::string_view name,
                       std::string_view version) {
  check_name(name);
  check_version(version);
  return {std::string(space), "agent-endpoints",
          stem_of(name).append("::").append(version)};
}

std::string registration_of(std::string_view sent) {
  for (const auto* known : {"", "URL", "SERVICE"})
    if (same_letters(trim(sent), known))
      return known;
  reject(fault::invalid, "`registrationType` must be `URL` or `SERVICE`");
}

void prepare(object& card) {
  check_members(card, kind::string,
                {"name", "version", "protocolVersion", "description", "url",
                 "preferredTransport", "iconUrl", "documentationUrl"});
  check_members(card, kind::object,
                {"capabilities", "provider", "securitySchemes"});
  check_members(object_in(card, "capabilities"), kind::bool_,
                {"streaming", "pushNotifications", "stateTransitionHistory"});
  check_members(card, kind::array, {"defaultInputModes", "defaultOutputModes"});
  check_lists(card, {"skills", "additionalInterfaces", "supportedInterfaces"});
  for (const auto& skill : array_in(card, "skills"))
    check_members(object_of(skill), kind::array,
                  {"tags", "examples", "inputModes", "outputModes"});
  check_name(text_in(card, "name"));
  check_version(text_in(card, "version"));
  mirror_interfaces(card);
  for (const auto* name : {"protocolVersion", "preferredTransport", "url"})
    if (text_in(card, name).empty())
      reject(fault::missing, std::string("Required parameter `agentCard.")
                                 + name + "` not present");
  // The Python SDK cannot parse a card without these members.
  card["description"] = text_in(card, "description");
  object_at(card, "capabilities");
  for (const auto* name : {"skills", "defaultInputModes", "defaultOutputModes"})
    array_at(card, name);
  card.erase("latestVersion");
}

object detail(const object& index, object card,
              const std::vector<naming::instance_ptr>& hosts,
              std::size_t choice) {
  card["latestVersion"] =
      text_in(index, "latestPublishedVersion") == text_in(card, "version");
  mirror_interfaces(card);
  if (hosts.empty())
    return card;
  array all;
  std::vector<std::size_t> preferred;
  for (const auto& host : hosts) {
    auto face = interface_of(*host, card);
    if (same_letters(text_in(face, "transport"),
                     text_in(card, "preferredTransport")))
      preferred.push_back(all.size());
    all.push_back(std::move(face));
  }
  const auto chosen = preferred.empty() ? choice % all.size()
                                        : preferred[choice % preferred.size()];
  // A2A 1.0 clients use the first interface.
  if (chosen != 0)
    all.front().swap(all[chosen]);
  card["url"] = text_in(object_of(all.front()), "url");
  card["preferredTransport"] = text_in(object_of(all.front()), "transport");
  card["additionalInterfaces"] = all;
  card["supportedInterfaces"] = std::move(all);
  return card;
}

naming::instance instance_of(const object& endpoint) {
  auto out = instance_at(endpoint);
  for (const auto* member :
       {"path", "transport", "protocol", "query", "protocolVersion", "tenant"})
    out.metadata.set(metadata_key(member), text_in(endpoint, member));
  out.metadata.set(metadata_key("supportTls"),
                   flag_in(endpoint, "supportTls") ? "true" : "false");
  return out;
}

} // namespace muster::nacos::ai::agent
