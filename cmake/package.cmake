# The manual page, the completions and the documents. packaging/make_packages packs what is installed.
set(manual_folder ${PROJECT_BINARY_DIR}/manual)
set(manuals "")
foreach(pair man:faultrig.1.gz bash:faultrig fish:faultrig.fish)
  string(REPLACE ":" ";" pair ${pair})
  list(GET pair 0 kind)
  list(GET pair 1 file)
  set(packed "")
  if(file MATCHES "gz$")  # as Debian asks of manual pages
    set(packed | gzip -9n)
  endif()
  add_custom_command(OUTPUT ${manual_folder}/${file}
    COMMAND ${CMAKE_COMMAND} -E make_directory ${manual_folder}
    COMMAND faultrig_program --manual ${kind} ${packed} > ${manual_folder}/${file}
    DEPENDS faultrig_program VERBATIM)  # a new program may have other flags
  list(APPEND manuals ${manual_folder}/${file})
endforeach()
add_custom_target(faultrig_manuals ALL DEPENDS ${manuals})
add_custom_target(faultrig_package DEPENDS faultrig faultrig_launcher faultrig_manuals ${bundled_targets})

install(FILES ${manual_folder}/faultrig.1.gz DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 OPTIONAL)
install(FILES ${manual_folder}/faultrig OPTIONAL
        DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions)
install(FILES ${manual_folder}/faultrig.fish OPTIONAL
        DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
# Only `faultrig` goes on the PATH; it starts the other programs itself.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/package)
file(CREATE_LINK ../${programs_folder}/faultrig ${PROJECT_BINARY_DIR}/package/faultrig SYMBOLIC)
install(FILES ${PROJECT_BINARY_DIR}/package/faultrig DESTINATION ${CMAKE_INSTALL_BINDIR})

install(FILES ${PROJECT_SOURCE_DIR}/README.md DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR})
