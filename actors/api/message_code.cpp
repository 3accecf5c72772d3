#include "actors/api/message_code.hpp"

#include <cstddef>
#include <cstdint>
#include <type_traits>

#include "actors/api/accounts.hpp"
#include "actors/api/actors.hpp"
#include "actors/api/catalog.hpp"
#include "actors/api/clients.hpp"
#include "actors/api/connection.hpp"
#include "actors/api/fenced_proposal.hpp"

MUSTER_MESSAGE_CODE(template, caf::error);

namespace muster::api {

// The messages that front ends send.
#define MUSTER_SENT(type)                                                      \
  template void enqueue_message<type>(caf::abstract_actor&, const any_actor&,  \
                                      std::uint64_t,                           \
                                      std::add_lvalue_reference_t<type>)
MUSTER_SENT(ask_front_ends);
MUSTER_SENT(balance_clients);
MUSTER_SENT(beat_instance);
MUSTER_SENT(catch_up_catalog);
MUSTER_SENT(change_accounts);
MUSTER_SENT(change_catalog);
MUSTER_SENT(change_member);
MUSTER_SENT(change_service);
MUSTER_SENT(client_active);
MUSTER_SENT(client_listen);
MUSTER_SENT(client_publish);
MUSTER_SENT(client_reset);
MUSTER_SENT(client_retract);
MUSTER_SENT(client_subscribe);
MUSTER_SENT(client_sync_names);
MUSTER_SENT(client_unsubscribe);
MUSTER_SENT(client_unwatch_names);
MUSTER_SENT(client_watch_names);
MUSTER_SENT(count_watchers);
MUSTER_SENT(list_services);
MUSTER_SENT(list_watches);
MUSTER_SENT(load_config);
MUSTER_SENT(load_service);
MUSTER_SENT(open_config_group);
MUSTER_SENT(open_service);
MUSTER_SENT(propose);
MUSTER_SENT(propose_in_term);
MUSTER_SENT(publish_instances);
MUSTER_SENT(push_answered);
MUSTER_SENT(query);
MUSTER_SENT(read_barrier);
MUSTER_SENT(retract_instances);
MUSTER_SENT(stream_closed);
MUSTER_SENT(survey_loads);
MUSTER_SENT(survey_members);
MUSTER_SENT(unwatch_catalog);
MUSTER_SENT(unwatch_configs);
MUSTER_SENT(unwatch_service);
MUSTER_SENT(watch_catalog);
MUSTER_SENT(watch_configs);
MUSTER_SENT(watch_service);
#undef MUSTER_SENT

// The responses that front ends receive.
#define MUSTER_RECEIVED(type)                                                  \
  template result<type> take_response<type>(caf::mailbox_element&)
MUSTER_RECEIVED(answer);
MUSTER_RECEIVED(beat_answer);
MUSTER_RECEIVED(client_watches);
MUSTER_RECEIVED(clients_balanced);
MUSTER_RECEIVED(config_group_actor);
MUSTER_RECEIVED(config_loaded);
MUSTER_RECEIVED(done);
MUSTER_RECEIVED(front_end_answers);
MUSTER_RECEIVED(load_survey);
MUSTER_RECEIVED(log_index);
MUSTER_RECEIVED(member_survey);
MUSTER_RECEIVED(model::outcome);
MUSTER_RECEIVED(naming::service_view_ptr);
MUSTER_RECEIVED(service_opened);
MUSTER_RECEIVED(service_page);
MUSTER_RECEIVED(service_state);
MUSTER_RECEIVED(std::size_t);
#undef MUSTER_RECEIVED

} // namespace muster::api
