muster_check_closely()
# One file brings muster::catalog into view, which the others know by an alias of that name.
muster_test(catalog_test PCH model BATCH 1 DEPS muster_core)
target_sources(catalog_test PRIVATE oracle/copying_merger.cpp)
