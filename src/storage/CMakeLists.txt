find_package(RocksDB REQUIRED)
find_package(CURL 7.87 REQUIRED)
find_package(OpenSSL REQUIRED)
set(rocksdb RocksDB::rocksdb-shared)
if(NOT TARGET ${rocksdb})
    set(rocksdb RocksDB::rocksdb)
endif()
holdfast_module(storage DEPS base crypto env stages LIBRARIES ${rocksdb} CURL::libcurl
                OpenSSL::Crypto Threads::Threads EXCEPTIONS)
