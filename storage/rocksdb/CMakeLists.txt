muster_library(muster_storage_rocksdb SUBFOLDERS DEPS muster_core muster_sealing muster_storage_descriptors)
target_link_libraries(muster_storage_rocksdb PUBLIC RocksDB::rocksdb PRIVATE OpenSSL::Crypto)

# checked_iterator.cpp observes two internal functions of the static library.
if(RocksDB_VERSION VERSION_LESS 8.5.3)
  set(read_block _ZN7rocksdb12BlockFetcher17ReadBlockContentsEv)
  set(failed_iterator
    _ZN7rocksdb24NewErrorInternalIteratorINS_5SliceEEEPNS_20InternalIteratorBaseIT_EERKNS_6StatusEPNS_5ArenaE)
  target_compile_definitions(muster_storage_rocksdb PRIVATE MUSTER_ROCKSDB_FORGETS_READ_ERRORS
    MUSTER_READ_BLOCK="${read_block}" MUSTER_FAILED_ITERATOR="${failed_iterator}")
  target_link_options(muster_storage_rocksdb INTERFACE
    LINKER:--wrap=${read_block},--wrap=${failed_iterator},--undefined=__wrap_${read_block})
endif()
