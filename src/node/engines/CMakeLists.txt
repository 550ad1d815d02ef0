holdfast_module(node_engines DEPS base crypto chain consensus env raft paxos bft pow private_engine
                node_shared)
