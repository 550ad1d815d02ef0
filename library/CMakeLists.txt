# A library for other programs: holdfast::proof checks proofs. Its header needs no other of ours.
add_library(holdfast_proof STATIC proof.cpp)
add_library(holdfast::proof ALIAS holdfast_proof)
target_include_directories(holdfast_proof PUBLIC include PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_compile_options(holdfast_proof PRIVATE ${HOLDFAST_WARNINGS})
target_link_libraries(holdfast_proof PRIVATE holdfast_pow holdfast_chain)

if(HOLDFAST_TESTS)
    include(GoogleTest)
    add_executable(library_test proof_test.cpp)
    target_compile_options(library_test PRIVATE ${HOLDFAST_WARNINGS} ${HOLDFAST_COLD_OPTIONS})
    target_link_libraries(library_test PRIVATE holdfast_proof holdfast_chain GTest::gtest_main)
    gtest_discover_tests(library_test TEST_PREFIX "library." DISCOVERY_TIMEOUT 60)
endif()
