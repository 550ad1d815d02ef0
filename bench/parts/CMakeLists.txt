# Run by hand. Results go to README.md, with the machine that they were measured on.
find_package(benchmark REQUIRED)
# With the allocator that `holdfast` has.
pkg_check_modules(JEMALLOC REQUIRED IMPORTED_TARGET jemalloc)
file(GLOB benches CONFIGURE_DEPENDS *_bench.cpp)
foreach(source ${benches})
    get_filename_component(name ${source} NAME_WE)
    add_executable(${name} ${source})
    target_compile_options(${name} PRIVATE ${HOLDFAST_WARNINGS})
    target_link_libraries(${name} PRIVATE benchmark::benchmark_main PkgConfig::JEMALLOC)
    holdfast_link_included(${name} ${source})
endforeach()
