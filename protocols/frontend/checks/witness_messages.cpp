#include "protocols/frontend/checks/witness_messages.hpp"

#include <cstddef>
#include <utility>

#include "actors/core/base/text.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::frontend {

namespace {

std::string_view excerpt_of(std::string_view bytes) {
  constexpr std::size_t bytes_max = 256;
  return bytes.substr(0, bytes_max);
}

} // namespace

std::string encode_witness_request(const witness_request& request) {
  std::string text;
  common::json_out out(text);
  out.object().member("host", request.owner_host).key("checks").array();
  for (const auto& question : request.questions) {
    out.object().member("definition", question.definition);
    out.key("key").values(question.key).end();
  }
  out.end().end();
  return text;
}

std::optional<witness_request> parse_witness_request(std::string_view text) {
  const auto json = common::parse_json(text);
  if (!json)
    return std::nullopt;
  const auto listed = (**json)["checks"].items();
  if (listed.empty() || listed.size() > checks::confirmation::batch_max)
    return std::nullopt;
  witness_request out{std::string((**json)["host"].text()), {}};
  for (const auto& check : listed) {
    auto& question = out.questions.emplace_back();
    question.definition = check["definition"].text();
    for (const auto& part : check["key"].items())
      question.key.emplace_back(part.text());
  }
  return out;
}

std::string encode_testimonies(const std::vector<testimony>& testimonies) {
  std::string text;
  common::json_out out(text);
  out.array();
  for (const auto& each : testimonies)
    out.object()
        .member("opinion", static_cast<unsigned>(each.given))
        .member("evidence", each.evidence)
        .end();
  out.end();
  return text;
}

std::vector<testimony> parse_testimonies(std::string_view text) {
  constexpr auto last = static_cast<unsigned>(checks::opinion::passes_silently);
  std::vector<testimony> out;
  if (const auto json = common::parse_json(text))
    for (const auto& item : (*json)->items()) {
      const auto number =
          parse_number<unsigned>(item["opinion"].text()).value_or(0);
      out.push_back({number <= last ? static_cast<checks::opinion>(number)
                                    : checks::opinion::abstains,
                     std::string(item["evidence"].text())});
    }
  return out;
}

std::string encode_evidence(const outbound::probes::report& passed) {
  std::string text;
  common::json_out(text)
      .object()
      .member("status", passed.status)
      .member("reason", excerpt_of(passed.reason))
      .member("body", excerpt_of(passed.body))
      .end();
  return text;
}

outbound::probes::report parse_evidence(std::string_view text) {
  const auto json = common::parse_json(text);
  if (!json)
    return {};
  const auto& fields = **json;
  return {.status = parse_number<unsigned>(fields["status"].text()).value_or(0),
          .reason = std::string(fields["reason"].text()),
          .body = std::string(fields["body"].text())};
}

} // namespace muster::frontend
