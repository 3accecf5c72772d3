#include "tools/agent/config/addresses.hpp"

#include <algorithm>
#include <charconv>

#include <sys/un.h>

#include "actors/core/base/host_port.hpp"
#include "actors/core/base/split.hpp"
#include "actors/support/resolver/look_up.hpp"
#include "protocols/base/filter/literals.hpp"
#include "tools/agent/config/address_template.hpp"

namespace muster::agent::conf {

namespace {

constexpr std::string_view unix_scheme = "unix://";
/// The nodes accept agents on the port that Consul uses for gossip.
constexpr std::uint16_t agents_port = 8301;
constexpr milliseconds lookup_timeout{2'000};

template <class Item>
void append_once(std::vector<Item>& items, Item item) {
  if (!std::ranges::contains(items, item))
    items.push_back(std::move(item));
}

/// Evaluates templates, and splits the result at white space.
std::vector<std::string> address_words(value* setting) {
  if (!setting)
    return {};
  result<std::string> text = setting->as_text();
  if (text->contains("{{")) {
    text = host_interfaces().and_then([&](const auto& interfaces) {
      return expand_template(setting->as_text(), interfaces);
    });
    if (!text)
      setting->refuse("has a template that the agent cannot evaluate: "
                      + text.error().message
                      + ". Use an address or a simpler template, such as "
                        "{{ GetInterfaceIP \"eth0\" }}");
    if (ascii::trim_space(*text).empty())
      setting->remark = "has no effect: its template matches no address";
  }
  const auto words = split_trimmed(*text, " \t\r\n");
  return {words.begin(), words.end()};
}

ip_address require_ip(const value& setting, std::string_view word) {
  const auto ip = ip_address::parse(word == "[::]" ? "::" : word);
  if (!ip)
    setting.refuse("must be an IP address, not " + filter::quote(word));
  return *ip;
}

bool is_wildcard(const ip_address& ip) {
  return ip.bytes == ip_address{}.bytes;
}

std::optional<ip_address> single_ip(value* setting) {
  const auto words = address_words(setting);
  if (words.size() > 1)
    setting->refuse("must be one address, but is " + words[0] + " and "
                    + words[1]);
  if (words.empty())
    return std::nullopt;
  return require_ip(*setting, words[0]);
}

std::string advertised_ip(value* setting) {
  const auto ip = single_ip(setting);
  if (ip && is_wildcard(*ip))
    setting->refuse("cannot be " + ip->text()
                    + ": other hosts must be able to connect to it");
  return ip ? ip->text() : "";
}

/// Returns 0 for a disabled port.
std::uint16_t port_of(value* setting, std::uint16_t fallback) {
  const auto port = setting ? setting->as_integer() : fallback;
  if (port > 65'535)
    setting->refuse("must be at most 65535, not " + std::to_string(port));
  return static_cast<std::uint16_t>(std::max<std::int64_t>(port, 0));
}

/// `taken` holds the listeners of the other protocols.
std::vector<listen_address> read_listeners(sources& given,
                                           const std::string& protocol,
                                           std::uint16_t default_port,
                                           std::vector<listen_address>& taken) {
  auto* const port_setting = given.last({"ports." + protocol});
  const auto port = port_of(port_setting, default_port);
  auto* setting = given.last({"addresses." + protocol});
  if (port == 0) {
    if (setting)
      setting->remark = "has no effect: its port is disabled";
    return {};
  }
  auto words = address_words(setting);
  const bool allows_sockets = !words.empty() && protocol != "dns";
  if (words.empty()) {
    setting = given.last({"client_addr"});
    words = address_words(setting);
    if (setting && words.empty())
      setting->remark = "has no address, so the agent does not listen there";
  }
  std::vector<listen_address> out;
  if (!setting)
    out.push_back({"127.0.0.1", port, {}});
  for (const auto& word : words) {
    if (!allows_sockets || !word.starts_with(unix_scheme)) {
      append_once(out, {require_ip(*setting, word).text(), port, {}});
      continue;
    }
    const auto path = word.substr(unix_scheme.size());
    if (path.empty() || path.size() >= sizeof(sockaddr_un::sun_path))
      setting->refuse("needs a socket path of 1 to 107 bytes");
    append_once(out, {{}, 0, path});
  }
  for (const auto& listener : out) {
    if (std::ranges::contains(taken, listener))
      throw invalid_config{
          (port_setting ? port_setting->label() : "ports." + protocol)
          + " is already the port or socket of another protocol"};
    taken.push_back(listener);
  }
  return out;
}

void read_socket_settings(sources& given, agent_config& into) {
  for (const auto* const key : {"unix_sockets.user", "unix_sockets.group"})
    if (auto* const owner = given.last({key});
        owner && !owner->as_text().empty())
      owner->refuse("is not supported, and ignoring it would change who can "
                    "use the socket. Run the agent as that user and group, "
                    "and remove the key");
  auto* const mode = given.last({"unix_sockets.mode"});
  if (!mode || mode->as_text().empty())
    return;
  const auto& digits = mode->as_text();
  const auto* const end = digits.data() + digits.size();
  if (std::from_chars(digits.data(), end, into.socket_mode, 8).ptr != end
      || into.socket_mode == 0 || into.socket_mode > 07777)
    mode->refuse("must be an octal mode such as \"0660\", not "
                 + filter::quote(digits));
}

std::string endpoint_text(const host_port& endpoint) {
  return (endpoint.host.contains(':') ? '[' + endpoint.host + ']'
                                      : endpoint.host)
         + ':' + std::to_string(endpoint.port);
}

std::string require_server(const std::string& label, std::string_view word) {
  const auto server = parse_host_port(word, agents_port);
  if (!server)
    throw invalid_config{label + " must be HOST or HOST:PORT, not "
                         + filter::quote(word)};
  return endpoint_text(*server);
}

} // namespace

void read_addresses(sources& given, agent_config& into) {
  auto* const bind = given.last({"bind_addr"});
  const auto bound = single_ip(bind);
  if (bind && !bound)
    bind->refuse("is empty, or its template matches no address of this host");
  into.advertise_address = advertised_ip(given.last({"advertise_addr"}));
  if (into.advertise_address.empty() && bound && !is_wildcard(*bound))
    into.advertise_address = bound->text();
  into.advertise_address_wan =
      advertised_ip(given.last({"advertise_addr_wan"}));

  std::vector<listen_address> listeners;
  into.http = read_listeners(given, "http", 8500, listeners);
  into.https = read_listeners(given, "https", 0, listeners);
  into.dns = read_listeners(given, "dns", 8600, listeners);
  if (std::ranges::contains(listeners, 0, &listen_address::port))
    read_socket_settings(given, into);

  for (auto* const recursor : given.elements({"recursors"}))
    for (const auto& word : address_words(recursor)) {
      auto server = parse_host_port(word, 53);
      // Like Consul, the agent resolves a name once.
      if (server && !ip_address::parse(server->host))
        if (const auto found = look_up(server->host, lookup_timeout);
            found && !found->empty())
          server->host = found->front();
      const auto ip = server ? ip_address::parse(server->host) : std::nullopt;
      if (!ip || is_wildcard(*ip))
        recursor->refuse(
            "must be the IP, IP:PORT or a resolvable name of a DNS server, not "
            + filter::quote(word));
      append_once(into.recursors, endpoint_text(*server));
    }
}

std::vector<std::string> read_servers(sources& given) {
  std::vector<std::string> out;
  if (!given.cluster.empty()) {
    for (auto* const list : given.all({"retry_join", "start_join"}))
      list->remark = "has no effect: -cluster replaces it";
    for (const auto& list : given.cluster)
      for (const auto word : split(list, ','))
        append_once(out, require_server("-cluster", ascii::trim(word)));
    return out;
  }
  for (auto* const entry : given.elements({"retry_join", "start_join"})) {
    // The message omits the entry, because it can hold credentials.
    if (entry->as_text().contains("provider="))
      entry->refuse("uses cloud auto-join, which is not supported: name "
                    "Muster's nodes with -cluster HOST,HOST,HOST");
    for (const auto& word : address_words(entry))
      append_once(out, require_server(entry->label(), word));
  }
  if (out.empty())
    throw invalid_config{"no node of the cluster is configured: use -cluster "
                         "HOST,HOST,HOST or set retry_join"};
  return out;
}

} // namespace muster::agent::conf
