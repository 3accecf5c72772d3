#include "actors/api/actor_handle.hpp"

#include <caf/actor.hpp>
#include <caf/actor_addr.hpp>
#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>

namespace muster::api {

actor_reference::actor_reference(caf::actor_control_block* block,
                                 bool adds_reference) noexcept
    : block_(block) {
  if (block_ != nullptr && adds_reference)
    caf::intrusive_ptr_add_ref(block_);
}

void actor_reference::drop(caf::actor_control_block* block) noexcept {
  caf::intrusive_ptr_release(block);
}

caf::abstract_actor& actor_reference::operator*() const noexcept {
  return *block_->get();
}

caf::abstract_actor* actor_reference::operator->() const noexcept {
  return block_->get();
}

caf::actor_addr actor_reference::address() const noexcept {
  return caf::actor_cast<caf::actor_addr>(*this);
}

bool actor_reference::operator==(const caf::actor_addr& other) const noexcept {
  return block_ == caf::actor_cast<caf::actor_control_block*>(other);
}

any_actor::any_actor(const caf::actor& actor)
    : actor_reference(caf::actor_cast<caf::actor_control_block*>(actor)) {}

any_actor::operator caf::actor() const {
  return {get(), true};
}

} // namespace muster::api
