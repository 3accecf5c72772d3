muster_library(muster_frontend_http DEPS muster_frontend muster_protocols_http PCH net BATCH 20)
