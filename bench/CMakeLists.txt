# The programs that bench/run and bench/sim measure with; built only when asked for.
find_package(CLI11 REQUIRED)
find_package(Boost 1.81 REQUIRED)

add_executable(holdfast_load load.cpp client.cpp connection.cpp transfers.cpp)
target_compile_options(holdfast_load PRIVATE ${HOLDFAST_WARNINGS})
target_link_libraries(holdfast_load PRIVATE holdfast_chain holdfast_crypto CLI11::CLI11
                      Boost::headers Threads::Threads)

add_executable(holdfast_requests requests.cpp)
target_compile_options(holdfast_requests PRIVATE ${HOLDFAST_WARNINGS})
target_link_libraries(holdfast_requests PRIVATE CLI11::CLI11 Boost::headers Threads::Threads
                      fmt::fmt)

add_executable(holdfast_distance distance.cpp)
target_compile_options(holdfast_distance PRIVATE ${HOLDFAST_WARNINGS})

add_executable(holdfast_slow_syncs slow_syncs.cpp)
target_compile_options(holdfast_slow_syncs PRIVATE ${HOLDFAST_WARNINGS})

add_library(holdfast_slow_execution MODULE slow_execution.cpp)
target_compile_options(holdfast_slow_execution PRIVATE ${HOLDFAST_WARNINGS})
target_link_libraries(holdfast_slow_execution PRIVATE ${CMAKE_DL_LIBS})
set_target_properties(holdfast_slow_execution PROPERTIES PREFIX "")

add_executable(holdfast_limits limits.cpp)
target_compile_options(holdfast_limits PRIVATE ${HOLDFAST_WARNINGS})
target_link_libraries(holdfast_limits PRIVATE holdfast_crypto Threads::Threads)

add_executable(holdfast_sim_speed simulator.cpp engines.cpp)
target_compile_options(holdfast_sim_speed PRIVATE ${HOLDFAST_WARNINGS})
target_link_libraries(holdfast_sim_speed PRIVATE holdfast_raft holdfast_sim_campaign
                      holdfast_crypto)

# It calls jemalloc itself, to give memory back.
pkg_check_modules(JEMALLOC REQUIRED IMPORTED_TARGET jemalloc)
pkg_check_modules(ISAL REQUIRED IMPORTED_TARGET libisal)
add_executable(holdfast_archive_speed archive.cpp)
target_compile_options(holdfast_archive_speed PRIVATE ${HOLDFAST_WARNINGS})
target_link_libraries(holdfast_archive_speed PRIVATE holdfast_archive PkgConfig::ISAL
                      PkgConfig::JEMALLOC)

add_executable(holdfast_evm_speed evm.cpp)
target_compile_options(holdfast_evm_speed PRIVATE ${HOLDFAST_WARNINGS})
target_link_libraries(holdfast_evm_speed PRIVATE holdfast_evm holdfast_ledger_state)

add_executable(holdfast_long_ledger long_ledger.cpp)
target_compile_options(holdfast_long_ledger PRIVATE ${HOLDFAST_WARNINGS})
target_link_libraries(holdfast_long_ledger PRIVATE holdfast_app_config holdfast_ledger
                      holdfast_storage)

add_executable(holdfast_sealed_chain sealed_chain.cpp)
target_compile_options(holdfast_sealed_chain PRIVATE ${HOLDFAST_WARNINGS})
target_link_libraries(holdfast_sealed_chain PRIVATE holdfast_ethereum)

foreach(name sim_speed evm_speed long_ledger)
    holdfast_allocator(holdfast_${name})
endforeach()

if(HOLDFAST_TESTS)
    add_subdirectory(parts)
endif()
