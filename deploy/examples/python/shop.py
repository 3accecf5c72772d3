"""Serves the content of its config, and calls other services by their names."""

import argparse
import asyncio
import os
import random

import aiohttp
from aiohttp import web
from v2 import nacos


def connection() -> nacos.ClientConfig:
    builder = (nacos.ClientConfigBuilder()
               .server_address(os.getenv("REGISTRY_ADDRESS", "127.0.0.1:8848"))
               .username(os.getenv("REGISTRY_USERNAME"))
               .password(os.getenv("REGISTRY_PASSWORD"))
               .load_cache_at_start(False))
    if ca := os.getenv("REGISTRY_CA"):
        builder.tls_config(nacos.TLSConfig(
            enabled=True, ca_file=ca, cert_file="client.crt", key_file="client.key"))
    return builder.build()


class Shop:
    def __init__(self, configs: nacos.NacosConfigService, naming: nacos.NacosNamingService) -> None:
        self.configs = configs
        self.naming = naming
        self.greeting = ""

    async def follow_config(self, data_id: str) -> None:
        async def on_change(_namespace: str, _group: str, _data_id: str, content: str) -> None:
            self.greeting = content

        self.greeting = await self.configs.get_config(
            nacos.ConfigParam(data_id=data_id, group="DEFAULT_GROUP"))
        await self.configs.add_listener(data_id, "DEFAULT_GROUP", on_change)

    async def greet(self, _request: web.Request) -> web.Response:
        return web.Response(text=self.greeting)

    async def call(self, request: web.Request) -> web.Response:
        service = request.match_info["service"]
        instances = await self.naming.list_instances(
            nacos.ListInstanceParam(service_name=service, healthy_only=True))
        if not instances:
            raise web.HTTPBadGateway(text=f"{service} has no healthy instance\n")
        [chosen] = random.choices(instances, [instance.weight for instance in instances])
        async with aiohttp.request("GET", f"http://{chosen.ip}:{chosen.port}/greeting",
                                   timeout=aiohttp.ClientTimeout(total=5)) as response:
            return web.Response(status=response.status, text=await response.text())


async def serve(name: str, ip: str, port: int) -> None:
    configs = await nacos.NacosConfigService.create_config_service(connection())
    naming = await nacos.NacosNamingService.create_naming_service(connection())
    shop = Shop(configs, naming)
    await shop.follow_config(f"{name}.txt")

    application = web.Application()
    application.add_routes([web.get("/greeting", shop.greet),
                            web.get("/call/{service}", shop.call)])
    runner = web.AppRunner(application)
    await runner.setup()
    # Open the port first, because calls can arrive as soon as the instance is registered.
    await web.TCPSite(runner, ip, port).start()
    await naming.register_instance(nacos.RegisterInstanceParam(service_name=name, ip=ip, port=port))
    await asyncio.Event().wait()


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--name", default="shop", help="name of this service")
    parser.add_argument("--ip", default="127.0.0.1", help="address at which others reach it")
    parser.add_argument("--port", type=int, default=7001, help="port to listen on")
    asyncio.run(serve(**vars(parser.parse_args())))
