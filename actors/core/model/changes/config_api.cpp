#include "actors/core/model/changes/config_api.hpp"

#include <algorithm>

#include "muster/command.pb.h"

namespace muster::model::changes {

namespace {

/// A number from outside that names no API gets the first.
template <class Number>
const config_api& api_with(const Number config_api::*member, Number number) {
  const auto all = config_apis();
  const auto found = std::ranges::find(all, number, member);
  return found == all.end() ? *all.front() : **found;
}

} // namespace

const config_api& api_of(const wire::Target& target) {
  return api_with(&config_api::target_api, target.api());
}

const config_api& api_of(pb::policies::Scope::Api in_scopes) {
  return api_with(&config_api::scope_api, in_scopes);
}

std::string config_api::gap_in(const inspection& /*rows*/, table_id /*table*/,
                               std::string_view /*key*/) const {
  return {};
}

std::vector<pb::policies::Document>
config_api::preview(const state_reader& /*state*/,
                    const pb::policies::Read::Preview& /*query*/) const {
  return {};
}

bool config_api::has_key_values(const wire::Target& /*target*/) const {
  return false;
}

std::string config_api::source_of(const state_reader& /*state*/,
                                  const wire::Target& /*target*/) const {
  return {};
}

bool config_api::is_written_elsewhere(const state_reader& /*state*/,
                                      const wire::Target& /*target*/) const {
  return false;
}

bool config_api::is_scheduled(const state_reader& /*before*/,
                              const state_reader& /*after*/,
                              const wire::Target& /*target*/) const {
  return false;
}

void config_api::retry_refused(const apply_step& /*step*/,
                               const pb::policies::Scope& /*scope*/) const {}

std::span<const table_id> config_api::job_tables() const {
  return {};
}

std::set<std::string>
config_api::editors_of(const state_reader& /*state*/,
                       const pb::Command& /*action*/) const {
  return {};
}

std::uint64_t config_api::proposal_in(const pb::Command& /*action*/,
                                      const outcome& /*done*/) const {
  return 0;
}

pb::Command config_api::execution_of(std::uint64_t /*proposal*/,
                                     const std::string& /*actor*/) const {
  return {};
}

bool config_api::rehearse(const apply_step& /*step*/,
                          const wire::Change& /*proposal*/) const {
  return false;
}

void config_api::announce(state_writer& /*state*/, std::uint64_t /*time_ms*/,
                          const wire::Change& /*proposal*/) const {}

} // namespace muster::model::changes
