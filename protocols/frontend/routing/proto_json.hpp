#pragma once

#include <string>

#include <google/protobuf/util/json_util.h>

#include "protocols/frontend/routing/route.hpp"

/// For routes whose bodies are the JSON form of Protobuf messages.
namespace muster::frontend {

template <class Message>
result<std::string> as_json(const result<Message>& message) {
  namespace json = google::protobuf::util;
  MUSTER_TRY(message);
  json::JsonPrintOptions options;
  options.always_print_primitive_fields = true;
  std::string text;
  if (!json::MessageToJsonString(*message, &text, options).ok())
    return fail(errc::internal, "cannot encode the response");
  return text;
}

/// Protobuf's message is not passed on, because it can quote a secret.
inline result<void> read_body(const common::context& call,
                              google::protobuf::Message& into) {
  namespace json = google::protobuf::util;
  json::JsonParseOptions options;
  options.case_insensitive_enum_parsing = true;
  if (json::JsonStringToMessage(std::string(call.request.body), &into, options)
          .ok())
    return {};
  return fail(errc::invalid_argument, "the body must be the JSON form of "
                                          + into.GetTypeName()
                                          + ", without unknown fields");
}

} // namespace muster::frontend
