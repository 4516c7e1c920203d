# Bundles the report's script (reports/web, TypeScript) and embeds it in the reports library. This needs Debian's
# esbuild and D3 modules (node-d3-*); without them, the report is a static page.
find_program(FAULTRIG_ESBUILD esbuild)
find_path(FAULTRIG_D3 d3-zoom/package.json PATHS /usr/share/nodejs /usr/lib/nodejs NO_DEFAULT_PATH
          NO_CMAKE_FIND_ROOT_PATH)
if(FAULTRIG_ESBUILD AND FAULTRIG_D3)
  set(web_folder ${PROJECT_BINARY_DIR}/web)
  file(MAKE_DIRECTORY ${web_folder})
  file(GLOB web_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/reports/web/*.ts)
  # Every page contains D3, whose licence (BSD) must go with it.
  set(notice "D3, https://d3js.org")
  find_file(FAULTRIG_D3_LICENCE copyright PATHS /usr/share/doc/node-d3-zoom NO_DEFAULT_PATH NO_CMAKE_FIND_ROOT_PATH)
  if(FAULTRIG_D3_LICENCE)
    file(READ ${FAULTRIG_D3_LICENCE} notice)
  endif()
  file(CONFIGURE OUTPUT ${web_folder}/notice.js CONTENT "/* The timeline uses:\n${notice}*/\n" @ONLY)
  add_custom_command(OUTPUT ${web_folder}/page.js ${web_folder}/page.sha256
    COMMAND ${CMAKE_COMMAND} -E env NODE_PATH=${FAULTRIG_D3}
            ${FAULTRIG_ESBUILD} ${PROJECT_SOURCE_DIR}/reports/web/main.ts --bundle --minify --format=iife
            --target=es2020 --charset=ascii --legal-comments=none --log-level=warning
            --outfile=${web_folder}/bundle.js
    COMMAND ${CMAKE_COMMAND} -E cat ${web_folder}/notice.js ${web_folder}/bundle.js > ${web_folder}/page.js
    # The output includes the file's name, so a relative one keeps the checkout's path out of it.
    COMMAND ${CMAKE_COMMAND} -E sha256sum page.js > ${web_folder}/page.sha256
    WORKING_DIRECTORY ${web_folder} DEPENDS ${web_sources} COMMENT "Bundling the page's script" VERBATIM)
  foreach(part IN ITEMS js:page_bundle_bytes sha256:page_bundle_digest)
    string(REPLACE ":" ";" part ${part})
    list(GET part 0 suffix)
    list(GET part 1 name)
    add_custom_command(OUTPUT ${web_folder}/${name}.cpp
      COMMAND ${CMAKE_COMMAND} -D FILE=${web_folder}/page.${suffix} -D NAME=${name}
              -D OUTPUT=${web_folder}/${name}.cpp -P ${PROJECT_SOURCE_DIR}/cmake/embed.cmake
      DEPENDS ${web_folder}/page.${suffix} ${PROJECT_SOURCE_DIR}/cmake/embed.cmake VERBATIM)
    set_source_files_properties(${web_folder}/${name}.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
    target_sources(faultrig_reports PRIVATE ${web_folder}/${name}.cpp)
  endforeach()
  target_compile_definitions(faultrig_reports PRIVATE FAULTRIG_PAGE_BUNDLE)
else()
  message(STATUS "report.html will be a still page: esbuild or node-d3-zoom was not found")
endif()
