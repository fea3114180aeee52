using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Networks;

/// <summary><c>orch network connect</c> and <c>disconnect</c>.</summary>
internal static class ConnectionCommands
{
    internal static Command Connect(Shell shell)
    {
        var alias = Flags.List("--alias", "Add network-scoped alias for the container", "strings");
        var ip = Flags.Text("--ip", "IPv4 address (e.g., \"172.30.100.104\")");
        var ip6 = Flags.Text("--ip6", "IPv6 address (e.g., \"2001:db8::33\")");
        var linkLocal = Flags.List("--link-local-ip", "Add a link-local address for the container", "strings");
        var link = Flags.List("--link", "Add link to another container", "list");
        var option = Flags.List("--driver-opt", "driver options for the network", "strings");
        var priority = Flags.Integer(
            "--gw-priority", "Highest gw-priority provides the default gateway. Accepts positive and negative values.");
        var (network, container) = (Flags.One("NETWORK"), Flags.One("CONTAINER"));
        return new Command("connect", "Connect a container to a network")
            .WithAction(shell, [alias, option, priority, ip, ip6, link, linkLocal, network, container], async (call, stop) =>
        {
            await call.Client.SendAsync(
                HttpMethod.Post, $"/networks/{EngineClient.Name(call.Get(network))}/connect",
                new NetworkConnectRequest
                {
                    Container = call.Get(container),
                    EndpointConfig = new EndpointSettings
                    {
                        Aliases = call.Get(alias) ?? [],
                        Links = call.Get(link) ?? [],
                        DriverOpts = FlagValues.Pairs(new Dictionary<string, string>(), call.Get(option)),
                        IpamConfig = !call.Has(ip) && !call.Has(ip6) && !call.Has(linkLocal) ? null : new EndpointIpamConfig
                        {
                            Ipv4Address = call.Get(ip),
                            Ipv6Address = call.Get(ip6),
                            LinkLocalIps = call.Get(linkLocal) ?? [],
                        },
                        GwPriority = call.Get(priority) ?? 0,
                    },
                },
                stop);
            return 0;
        });
    }

    internal static Command Disconnect(Shell shell)
    {
        var force = Flags.Switch("--force", "Force the container to disconnect from a network", "-f");
        var (network, container) = (Flags.One("NETWORK"), Flags.One("CONTAINER"));
        return new Command("disconnect", "Disconnect a container from a network")
            .WithAction(shell, [force, network, container], async (call, stop) =>
        {
            await call.Client.SendAsync(
                HttpMethod.Post, $"/networks/{EngineClient.Name(call.Get(network))}/disconnect",
                new NetworkDisconnectRequest { Container = call.Get(container), Force = call.Get(force) }, stop);
            return 0;
        });
    }
}
