#include "tools/musterctl/backup/backup_client.hpp"

#include <algorithm>
#include <cstdlib>
#include <exception>
#include <random>

#include <boost/json.hpp>

#include "protocols/base/fields/lenient_fields.hpp"

namespace muster::ctl {

namespace {

namespace json = boost::json;

/// A node waits 5 s for a leader. A node that takes longer is stalled.
constexpr milliseconds step_timeout{7'000};
constexpr milliseconds part_timeout{60'000};

std::uint64_t count_in(const json::value& from, const char* name) {
  return from.at(name).to_number<std::uint64_t>();
}

backup_survey survey_in(const json::value& told) {
  backup_survey out;
  out.runs.version = string_at(told.as_object(), "version");
  out.runs.data_format = count_in(told, "dataFormat");
  out.runs.command_set = count_in(told, "commandSet");
  out.process = string_at(told.as_object(), "process");
  out.public_key =
      sealing::public_key::parse(string_at(told.as_object(), "publicKey"));
  out.records_backups = flag_at(told, "recordsBackups");
  for (const auto& each : told.at("others").as_array())
    out.others.push_back({string_at(each.as_object(), "address"),
                          string_at(each.as_object(), "process")});
  for (const auto& each : told.at("partitions").as_array())
    out.partitions.push_back({log_index{count_in(each, "index")},
                              each.at("held").as_bool(),
                              each.at("leads").as_bool()});
  return out;
}

std::vector<raft::log_position> positions_in(const json::value& told) {
  std::vector<raft::log_position> out;
  for (const auto& each : told.as_array())
    out.push_back(
        {term_id{count_in(each, "term")}, log_index{count_in(each, "index")}});
  return out;
}

/// `read` throws if the response has an unexpected shape.
template <class Answer>
result<Answer> ask_for(const node_client& node, const node_request& what,
                       Answer (*read)(const json::value&)) {
  const auto body = node.ask(what);
  MUSTER_TRY(body);
  try {
    return read(json::parse(*body));
  } catch (const std::exception&) {
    return fail(errc::data_loss, node.name()
                                     + " returned an unexpected response to "
                                     + what.path);
  }
}

} // namespace

result<backup_client> backup_client::open(const node_options& options) {
  auto node = node_client::of_user(options);
  MUSTER_TRY(node);
  backup_client out(std::move(*node));
  std::random_device device;
  out.id_ =
      std::to_string(std::uniform_int_distribution<std::uint64_t>()(device));
  auto tokens = product_tokens();
  MUSTER_TRY(tokens);
  out.headers_ = std::move(*tokens);
  return out;
}

result<parameters> product_tokens() {
  parameters out;
  for (const auto& [variable, header] :
       {std::pair{"CONSUL_HTTP_TOKEN", "X-Consul-Token"},
        std::pair{"APOLLO_TOKEN", "X-Apollo-Token"}}) {
    const char* token = secure_getenv(variable);
    if (token == nullptr)
      continue;
    if (!std::ranges::all_of(std::string_view(token),
                             [](char c) { return c >= ' ' && c < 127; }))
      return fail(errc::invalid_argument,
                  std::string(variable) + " is not a valid token");
    out.emplace_back(header, token);
  }
  return out;
}

result<backup_client> backup_client::at(const std::string& address) const {
  auto node = node_.at(address);
  MUSTER_TRY(node);
  auto out = *this;
  out.node_ = std::move(*node);
  return out;
}

node_request backup_client::request(const char* method,
                                    const char* path) const {
  return {.method = method,
          .path = std::string("/muster/v1/backup") + path,
          .query = {{"backup", id_}},
          .headers = headers_,
          .at_most = step_timeout};
}

result<void> backup_client::order(const node_request& request) const {
  MUSTER_TRY(node_.ask(request));
  return {};
}

result<backup_survey> backup_client::survey() const {
  return ask_for(node_, request("GET", "/positions"), &survey_in);
}

result<void> backup_client::hold_writes(milliseconds at_most) const {
  auto what = request("PUT", "/hold");
  what.query.emplace_back("ms", std::to_string(at_most.count()));
  return order(what);
}

result<std::vector<raft::log_position>>
backup_client::pin(const std::vector<partition_id>& partitions) const {
  std::string list;
  for (const auto each : partitions)
    list.append(list.empty() ? "" : ",").append(std::to_string(each.value));
  auto what = request("POST", "/pins");
  what.form.emplace_back("partitions", list);
  auto out = ask_for(node_, what, &positions_in);
  if (out && out->size() != partitions.size())
    return fail(errc::data_loss,
                name() + " did not pin the requested partitions");
  return out;
}

result<void> backup_client::renew_pins() const {
  return order(request("PUT", "/pins"));
}

result<void> backup_client::release_pins() const {
  return order(request("DELETE", "/pins"));
}

result<void> backup_client::record() const {
  return order(request("PUT", "/last"));
}

result<std::string> backup_client::part(partition_id partition,
                                        std::uint64_t number) const {
  auto what = request("GET", "/rows");
  what.query.emplace_back("partition", std::to_string(partition.value));
  what.query.emplace_back("part", std::to_string(number));
  what.query.emplace_back("encrypted", "true");
  what.at_most = part_timeout;
  what.response_bytes_max = archive::frame_bytes_max;
  return node_.ask(what);
}

} // namespace muster::ctl
