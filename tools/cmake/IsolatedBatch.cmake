# cmake -DROOT=… -DFILES=… -DOUTPUT=… -P IsolatedBatch.cmake: writes a unity batch in
# which each file stands in a namespace of its own. All headers are included first, so
# their include guards keep them out of those namespaces.
set(headers "")
set(open "")
set(isolated "")
foreach(file IN LISTS FILES)
  file(STRINGS "${ROOT}/${file}" includes REGEX "^#include ")
  list(APPEND headers ${includes})
  # A file that adds to another namespace has to stay at the top level. It comes last,
  # so that its names cannot reach the isolated files.
  file(STRINGS "${ROOT}/${file}" reopens REGEX "^(namespace [a-z_:]+ {|CAF_|template <>)")
  if(reopens)
    string(APPEND open "#include \"${file}\"\n")
  else()
    string(MAKE_C_IDENTIFIER "${file}" name)
    string(APPEND isolated "namespace ${name} {\n#include \"${file}\"\n}\n")
  endif()
endforeach()
list(REMOVE_DUPLICATES headers)
list(JOIN headers "\n" headers)
file(WRITE "${OUTPUT}" "${headers}\n${isolated}${open}")
