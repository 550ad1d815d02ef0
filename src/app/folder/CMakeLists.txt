holdfast_module(app_folder DEPS base crypto chain journal ledger node_members console api net
                storage pkcs11 EXCEPTIONS COLD)
