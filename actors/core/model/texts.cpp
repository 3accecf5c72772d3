#include "actors/core/model/texts.hpp"

#include <string>

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include "actors/core/base/utf8.hpp"

namespace muster::model {

namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

result<void> check(const Message& message, int depth);

result<void> check_text(const Message& message, const FieldDescriptor* field) {
  const auto& access = *message.GetReflection();
  std::string scratch;
  const auto is_fine = [&] {
    if (!field->is_repeated())
      return is_utf8(access.GetStringReference(message, field, &scratch));
    for (int n = 0; n < access.FieldSize(message, field); ++n)
      if (!is_utf8(
              access.GetRepeatedStringReference(message, field, n, &scratch)))
        return false;
    return true;
  };
  if (is_fine())
    return {};
  return fail(errc::invalid_argument, field->name() + " is not UTF-8");
}

/// Entries of a map are messages, too.
result<void> check_inner(const Message& message, const FieldDescriptor* field,
                         int depth) {
  const auto& access = *message.GetReflection();
  if (!field->is_repeated())
    return access.HasField(message, field)
               ? check(access.GetMessage(message, field), depth)
               : result<void>{};
  for (int n = 0; n < access.FieldSize(message, field); ++n)
    MUSTER_TRY(check(access.GetRepeatedMessage(message, field, n), depth));
  return {};
}

/// Absent strings are empty, so all fields are visited, whether set or not.
result<void> check(const Message& message, int depth) {
  if (depth > nesting_max)
    return fail(errc::invalid_argument,
                message.GetDescriptor()->name() + " is nested too deeply");
  const auto& fields = *message.GetDescriptor();
  for (int i = 0; i < fields.field_count(); ++i) {
    const auto* field = fields.field(i);
    result<void> fine;
    if (field->type() == FieldDescriptor::TYPE_STRING)
      fine = check_text(message, field);
    else if (field->cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE)
      fine = check_inner(message, field, depth + 1);
    MUSTER_TRY(fine);
  }
  return {};
}

} // namespace

result<void> check_texts(const Message& message) {
  return check(message, 1);
}

} // namespace muster::model
