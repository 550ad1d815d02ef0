"""A program that uses web3.py, unmodified. It prints what it has seen as JSON.

usage: web3_user.py TASK URL KEY ARGUMENT"""
import json
import sys

from web3 import Web3
from web3.exceptions import Web3RPCError
from web3.middleware import SignAndSendRawMiddlewareBuilder

COUNT = 10
task, url, key, argument = sys.argv[1:]
w3 = Web3(Web3.HTTPProvider(url))
account = w3.eth.account.from_key(key)
w3.middleware_onion.inject(SignAndSendRawMiddlewareBuilder.build(account), layer=0)
w3.eth.default_account = account.address


def receipt_of(transaction_hash):
    receipt = w3.eth.wait_for_transaction_receipt(transaction_hash, poll_latency=0.02)
    assert receipt.status == 1, receipt
    return receipt


def deploy():
    compiled = json.loads(argument)
    receipt = receipt_of(w3.eth.contract(**compiled).constructor().transact())
    return w3.eth.contract(receipt.contractAddress, abi=compiled["abi"])


def pay():
    payment = {"to": Web3.to_checksum_address(argument), "value": 1}
    return len({receipt_of(w3.eth.send_transaction(payment)).transactionHash
                for _ in range(COUNT)})


def deploy_and_read():
    bell = deploy()
    seen = [bell.functions.rings().call()]
    receipt_of(bell.functions.ring().transact())
    return [*seen, bell.functions.rings().call()]


def listen():
    """Polls a filter after each event, and at the end until it has the last one."""
    bell = deploy()
    events = bell.events.Rang.create_filter(from_block="latest")
    numbers, errors = [], set()

    def poll():
        try:
            numbers.extend(entry.args.number for entry in events.get_new_entries())
        except Web3RPCError as error:
            errors.add(error.rpc_response["error"]["message"])

    for _ in range(COUNT):
        receipt_of(bell.functions.ring().transact({"gas": 100_000}))
        poll()
    while COUNT not in numbers:
        poll()
    return {"numbers": numbers, "errors": sorted(errors)}


print(json.dumps({"pay": pay, "deploy_and_read": deploy_and_read, "listen": listen}[task]()))
