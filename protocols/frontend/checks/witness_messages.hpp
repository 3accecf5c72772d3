#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/checks/confirmation.hpp"
#include "protocols/outbound/probes/probe.hpp"

/// The JSON messages with which a member asks another one to repeat failed
/// health check probes. Readers ignore what a later version adds.
namespace muster::frontend {

struct witness_request {
  /// A loopback target is the same only for members on the same host.
  std::string owner_host;
  /// Their probe IDs are not sent: testimonies are in the same order.
  std::vector<checks::confirmation::question> questions;
};

struct testimony {
  checks::opinion given = checks::opinion::undecided;
  std::string evidence = {}; ///< from `encode_evidence`, if the probe passed
};

std::string encode_witness_request(const witness_request& request);
std::optional<witness_request> parse_witness_request(std::string_view text);

std::string encode_testimonies(const std::vector<testimony>& testimonies);
/// Returns none if `text` is invalid.
std::vector<testimony> parse_testimonies(std::string_view text);

/// Keeps only the start of the body, so that a batch stays small.
std::string encode_evidence(const outbound::probes::report& passed);
outbound::probes::report parse_evidence(std::string_view text);

} // namespace muster::frontend
