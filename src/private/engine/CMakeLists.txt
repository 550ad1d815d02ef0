holdfast_module(private_engine DEPS base crypto consensus TEST_DEPS consensus_testing)
