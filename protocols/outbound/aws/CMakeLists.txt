muster_library(muster_aws PCH net DEPS muster_outbound muster_protocols_base)
