#pragma once

#include <string_view>

#include "protocols/common/requests/http_types.hpp"

namespace muster::http {

/// A line of level debug: who asked for what with which program, and what
/// became of it; the reason, too, if permissions or limits refused it. Neither
/// query nor body of the request: contents and passwords may be there. Costs a
/// comparison if nobody wants it.
void log_request(const request& asked, const response& answer, unsigned status);

/// That an answer made while it was sent was not sent to its end.
void log_cut_off(const request& asked, std::string_view why);

} // namespace muster::http
