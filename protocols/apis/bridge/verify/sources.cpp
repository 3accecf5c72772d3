#include "protocols/apis/bridge/verify/sources.hpp"

#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/support/accounts/own_token.hpp"
#include "protocols/apis/bridge/remote/nacos_adapter.hpp"
#include "protocols/base/http/response_writer.hpp"
#include "protocols/frontend/store/questions.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::bridge::verify {

namespace {

class nacos_server final : public source {
public:
  explicit nacos_server(adapter_dependencies dependencies)
      : source(dependencies.bridge.connection().urls(0), false),
        client_(for_nacos(std::move(dependencies))) {}

  async<void> connect() override { return client_.connect(); }
  bool has_v3() const override { return client_.has_v3(); }

  async<reply> get(std::string path, parameters query) override {
    const nacos_route route{"GET", path.c_str(), path.c_str()};
    remote_request sent;
    auto response = co_await client_.send(route, query, sent);
    MUSTER_CO_TRY(response);
    co_return reply{response->status, std::move(response->body)};
  }

private:
  nacos_client client_;
};

/// A server whose requests carry the secret as it is.
class token_server final : public source {
public:
  explicit token_server(adapter_dependencies dependencies)
      : source(dependencies.bridge.connection().urls(0), false),
        with_(std::move(dependencies)) {}

  async<reply> get(std::string path, parameters query) override {
    remote_request request{.path = std::move(path), .query = std::move(query)};
    if (const auto& token = with_.bridge.connection().secret(); !token.empty())
      request.headers.emplace_back(with_.bridge.system() == wire::CONSUL
                                       ? "X-Consul-Token"
                                       : "Authorization",
                                   token);
    request.headers.emplace_back("Accept", "application/json");
    auto response = co_await with_.endpoint->send(std::move(request));
    MUSTER_CO_TRY(response);
    co_return reply{response->status, std::move(response->body)};
  }

private:
  adapter_dependencies with_;
};

class muster_node final : public source {
public:
  muster_node(const api::node& node, const own_ports& ports,
              const cluster::member& member, wire::System api)
      : source(member.address(), true), node_(node), ports_(ports),
        id_(member.id), api_(api) {}

  async<reply> get(std::string path, parameters query) override {
    const auto question = std::to_string(api_) + ' ' + path
                          + (query.empty() ? "" : '?' + encode_form(query));
    auto asking = id_ == node_.members()->own().id ? ports_.respond(question)
                                                   : ask_member(question);
    const auto response = co_await std::move(asking);
    MUSTER_CO_TRY(response);
    std::string_view rest = *response;
    const auto status = parse_number<unsigned>(take_until(rest, ' '));
    if (!status)
      co_return fail(errc::unavailable, "it does not take part in a "
                                        "verification; upgrade it");
    co_return reply{*status, std::string(rest)};
  }

private:
  async<std::string> ask_member(const std::string& question) const {
    const auto meta = frontend::with_timeout(node_);
    auto responses = co_await common::ask_members(
        node_, meta, common::question_about(own_ports::topic, question), id_);
    MUSTER_CO_TRY(responses);
    if (responses->answers.empty())
      co_return fail(errc::unavailable, "it does not respond for bridges");
    co_return std::move(responses->answers.front());
  }

  const api::node& node_;
  const own_ports& ports_;
  const node_id id_;
  const wire::System api_;
};

} // namespace

async<void> source::connect() {
  co_return result<void>();
}

std::unique_ptr<source> old_server(adapter_dependencies dependencies) {
  if (dependencies.bridge.system() == wire::NACOS)
    return std::make_unique<nacos_server>(std::move(dependencies));
  return std::make_unique<token_server>(std::move(dependencies));
}

void own_ports::add(std::string_view module, const http::local_client& port) {
  auto all = ports_.load();
  all.insert_or_assign(std::string(module), port);
  ports_.store(std::move(all));
}

async<std::string> own_ports::respond(std::string question) const {
  std::string_view target = question;
  const auto api = parse_number<int>(take_until(target, ' '));
  const auto all = ports_.load();
  // Each system's module has its name, but Nacos is served on the main port.
  const auto system = static_cast<wire::System>(api.value_or(wire::NO_SYSTEM));
  const auto port = all.find(
      system == wire::NACOS ? "" : ascii::lower(wire::System_Name(system)));
  if (port == all.end() || !wire::System_IsValid(system))
    co_return "503 this node has no port for that API";
  const auto bearer = "Bearer " + accounts::own_token();
  // Without an address, a rollout does not take it for one of its clients.
  http::request request;
  request.target = target;
  request.headers.emplace_back("Authorization", bearer);
  const http::local_client::options limits{
      frontend::store_timeout, {}, std::size_t{256} << 20U};
  const auto response = co_await port->second.send(std::move(request), limits);
  if (!response)
    co_return "503 " + response.error().message;
  auto body = response->body_view();
  if (const auto& whole = response->rendered)
    body = std::string_view(*whole).substr(whole->find("\r\n\r\n") + 4);
  co_return (std::to_string(http::status_of(*response)) + ' ').append(body);
}

std::vector<std::unique_ptr<source>>
muster_nodes(const api::node& node, const own_ports& ports, wire::System api) {
  std::vector<std::unique_ptr<source>> nodes;
  for (const auto members = node.members(); const auto& member : members->all)
    if (member.state != api::member_state::down)
      nodes.push_back(std::make_unique<muster_node>(node, ports, member, api));
  return nodes;
}

} // namespace muster::bridge::verify
