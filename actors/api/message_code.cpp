#include "actors/api/message_code.hpp"

#include "actors/api/actors.hpp"

MUSTER_COMMON_MESSAGES(template);
