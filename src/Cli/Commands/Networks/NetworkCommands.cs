using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Inspection;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Networks;

/// <summary><c>orch network …</c></summary>
internal static class NetworkCommands
{
    internal static Command Create(Shell shell) => Flags.Group(
        "network", "Manage networks", NetworkCheckCommand.Create(shell), ConnectionCommands.Connect(shell), Add(shell),
        ConnectionCommands.Disconnect(shell), InspectCommand.For(shell, "network", "networks"), List(shell), Prune(shell), Remove(shell),
        TraceCommand.Create(shell));

    private static Listing<Network> Listing(bool noTrunc) => new(
        [
            new("ID", "NETWORK ID", n => CellFormat.Id(n.Id.Value, noTrunc)),
            new("Name", "NAME", n => n.Name),
            new("Driver", "DRIVER", n => n.Driver),
            new("Scope", "SCOPE", n => n.Scope),
            new("IPv4", "IPV4", n => n.EnableIpv4 ? "true" : "false"),
            new("IPv6", "IPV6", n => n.EnableIpv6 ? "true" : "false"),
            new("Internal", "INTERNAL", n => n.Internal ? "true" : "false"),
            new("Labels", "LABELS", n => CellFormat.Labels(n.Labels)),
            new("CreatedAt", "CREATED AT", n => CellFormat.Time(n.Created)),
        ],
        ["ID", "Name", "Driver", "Scope"])
    {
        Terminal = new() { Optional = ["ID"] },
    };

    private static Command List(Shell shell)
    {
        var (filter, format, noTrunc, quiet) = (Flags.Filter(), Flags.Format(), Flags.NoTrunc(), Flags.Quiet("Only display network IDs"));
        return new Command("ls", "List networks").Also("list").WithAction(shell, [filter, format, noTrunc, quiet], async (call, stop) =>
        {
            var networks = await call.Client.GetAsync<IReadOnlyList<Network>>(
                EngineClient.Query("/networks", ("filters", EngineClient.Filters(Flags.Filters(call.Get(filter))))), stop);
            await call.WriteAsync(
                Listing(call.Get(noTrunc)), [.. networks.OrderBy(n => n.Name, StringComparer.Ordinal)],
                call.FormatOf("networksFormat", format, quiet));
            return 0;
        });
    }

    private static Command Add(Shell shell)
    {
        var driver = Flags.Text("--driver", "Driver to manage the network: bridge, overlay, or the name of a plugin", "string", "-d");
        var subnets = new SubnetFlags();
        var inside = Flags.Switch("--internal", "Restrict external access to the network");
        var attachable = Flags.Switch("--attachable", "Enable manual container attachment");
        var label = Flags.List("--label", "Set metadata on a network", "list");
        var option = Flags.List("--opt", "Set driver specific options", "map", "-o");
        var scope = Flags.Text("--scope", "Control the network's scope");
        var ipv4 = Flags.Switch("--ipv4", "Enable IPv4 address assignment (default true)");
        var ipv6 = Flags.Switch("--ipv6", "Enable IPv6 address assignment");
        var ingress = Flags.Switch("--ingress", "Create the cluster's routing-mesh network");
        var configOnly = Flags.Switch("--config-only", "Create a configuration only network");
        var configFrom = Flags.Text("--config-from", "The network from which to copy the configuration", "network");
        var name = Flags.One("NETWORK");
        return new Command("create", "Create a network").WithAction(
            shell, [attachable, configFrom, configOnly, driver, ingress, inside, .. subnets.All, ipv4, ipv6, label, option, scope, name],
            async (call, stop) =>
        {
            var request = new NetworkCreateRequest
            {
                Name = call.Get(name),
                Driver = call.Get(driver) ?? (call.Get(ingress) ? "overlay" : "bridge"),
                Scope = call.Get(scope),
                Internal = call.Get(inside),
                Attachable = call.Get(attachable),
                Ingress = call.Get(ingress),
                ConfigOnly = call.Get(configOnly),
                ConfigFrom = call.Get(configFrom) is { Length: > 0 } from ? new NetworkReference { Network = from } : null,
                EnableIpv4 = call.Has(ipv4) ? call.Get(ipv4) : null,
                EnableIpv6 = call.Has(ipv6) ? call.Get(ipv6) : null,
                Labels = FlagValues.Pairs(new Dictionary<string, string>(), call.Get(label)),
                Options = FlagValues.Pairs(new Dictionary<string, string>(), call.Get(option)),
                Ipam = subnets.Read(call),
            };
            var reply = await call.Client.SendAsync<NetworkCreateRequest, NetworkCreateReply>(
                HttpMethod.Post, "/networks/create", request, stop);
            foreach (var warning in reply.Warning.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                await call.Shell.Error.WriteLineAsync($"WARNING: {warning}");
            await call.Shell.Out.WriteLineAsync(reply.Id);
            return 0;
        });
    }

    private static Command Prune(Shell shell)
    {
        var filter = Flags.List("--filter", "Provide filter values (e.g. \"until=<timestamp>\")", "filter");
        var force = Flags.Switch("--force", "Do not prompt for confirmation", "-f");
        return new Command("prune", "Remove all unused networks").WithAction(shell, [filter, force], async (call, stop) =>
        {
            if (!call.Get(force)
                && !await Confirmation.ConfirmAsync(
                    call, "WARNING! This will remove all custom networks not used by at least one container.", stop))
                return 0;
            await (await Pruning.NetworksAsync(call, Flags.Filters(call.Get(filter)), stop)).WriteAsync(call);
            return 0;
        });
    }

    private static Command Remove(Shell shell)
    {
        var force = Flags.Switch("--force", "Do not error if the network does not exist", "-f");
        var names = Flags.Several("NETWORK");
        return new Command("rm", "Remove one or more networks").Also("remove").WithAction(shell, [force, names], (call, stop) =>
            call.EachAsync(call.Get(names), async name =>
            {
                try
                {
                    await call.Client.SendAsync(HttpMethod.Delete, $"/networks/{EngineClient.Name(name)}", stop);
                    await call.Shell.Out.WriteLineAsync(name);
                }
                catch (EngineException e) when (e.Status == 404 && call.Get(force))
                {
                    // With --force a missing network is not an error.
                }
            }));
    }
}
