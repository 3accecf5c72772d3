# cmake -DFOLDER=… -DOUTPUT=… -P Embed.cmake: the source of
# protocols/apis/console/embedded.hpp, with the bytes of the folder's files.
set(rows "")
file(GLOB_RECURSE files RELATIVE "${FOLDER}" "${FOLDER}/*")
foreach(name IN LISTS files)
  file(READ "${FOLDER}/${name}" hex HEX)
  string(REGEX REPLACE "(..)" "\\\\x\\1" bytes "${hex}")
  string(APPEND rows "    {\"${name}\", \"${bytes}\"sv},\n")
endforeach()
file(WRITE "${OUTPUT}" "#include \"protocols/apis/console/embedded.hpp\"
std::span<const muster::console::embedded_file> muster::console::embedded() {
  using namespace std::string_view_literals;
  static constexpr embedded_file all[] = {
${rows}  };
  return all;
}
")
