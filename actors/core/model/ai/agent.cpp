#include "actors/core/model/ai/agent.hpp"

#include <algorithm>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/utc_text.hpp"

namespace muster::model::ai::agent {

namespace {

std::string_view part_group(std::string_view /*data_id*/) {
  return "agent-version";
}

/// Whether `c` needs no encoding. Non-ASCII bytes count as letters.
bool stays(char c) {
  return ascii::is_alpha(c) || c == '-' || c == '.' || c == ':'
         || static_cast<unsigned char>(c) >= 0x80;
}

void set_latest(object& index, const std::string& version) {
  index["latestPublishedVersion"] = version;
  index["version"] = version;
  for (auto& row : array_at(index, "versionDetails"))
    if (auto* one = row.if_object())
      (*one)["latest"] = text_in(*one, "version") == version;
}

} // namespace

constinit const layout stored_as{.index_group = "agent",
                                 .index_suffix = "",
                                 .name_member = "name",
                                 .part_group = &part_group};

std::string stem_of(std::string_view name) {
  if (std::ranges::all_of(name, stays))
    return std::string(name);
  std::string out(encoded_mark);
  for (const char c : name) {
    if (stays(c))
      out += c;
    else
      out.append("_").append(std::to_string(1000 + c), 1);
  }
  return out;
}

std::string card_part(std::string_view name, std::string_view version) {
  return stem_of(name).append("-").append(version);
}

void fill(object& in, std::string_view name, const std::string& text) {
  if (text_in(in, name).empty() && !text.empty())
    in[name] = text;
}

change put(const object& index, release input, std::uint64_t now_ms) {
  auto& card = input.card;
  const auto version = text_in(card, "version");
  card["registrationType"] = input.registration;
  fill(card, "registrationType", text_in(index, "registrationType"));
  fill(card, "registrationType", "URL");
  change out;
  out.index = index;
  auto& row = version_row(array_at(out.index, "versionDetails"), version);
  fill(row, "createdAt", rfc3339_seconds(now_ms));
  row["updatedAt"] = rfc3339_seconds(now_ms);
  const auto latest = input.as_latest || index.empty()
                          ? version
                          : text_in(index, "latestPublishedVersion");
  copy_members(out.index, card, {"name"});
  if (latest == version)
    describe(out.index, card);
  set_latest(out.index, latest);
  out.parts[card_part(text_in(card, "name"), version)] = stored_json(card);
  return out;
}

void describe(object& index, const object& latest) {
  copy_members(index, latest,
               {"protocolVersion", "description", "iconUrl", "capabilities",
                "skills", "registrationType"});
}

change erase(const object& index, std::string_view version) {
  change out;
  out.index = index;
  auto& rows = array_at(out.index, "versionDetails");
  for (const auto& gone : erase_versions(rows, version))
    out.parts[card_part(text_in(index, "name"), gone)] = nullptr;
  if (rows.empty())
    out.index.clear();
  else if (text_in(index, "latestPublishedVersion") == version)
    set_latest(out.index, latest_without(index, version));
  return out;
}

void reject_agent(std::string_view name) {
  reject(fault::no_agent, "Agent not found: " + std::string(name));
}

} // namespace muster::model::ai::agent
