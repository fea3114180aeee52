using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Backups;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Cli.Commands.Swarms;

/// <summary><c>orch swarm …</c></summary>
internal static class SwarmCommands
{
    internal static Command Create(Shell shell) => Flags.Group(
        "swarm", "Set up HTTPS certificates, alerts, the dashboard, encryption and cluster backups",
        [
            Init(shell), JoinCommand.Create(shell), JoinTokenCommand.Create(shell), UnlockCommands.Unlock(shell), UnlockCommands.Key(shell),
            SwarmUpdateCommand.Create(shell), CaCommand.Create(shell), BackupCommands.Backup(shell), BackupCommands.Restore(shell),
            ResumeCommand.Create(shell), TakeoverCommand.Create(shell), Inspect(shell), Leave(shell),
            .. HostCommandNames.CreateGroup("swarm", shell),
        ]);

    private static Command Init(Shell shell)
    {
        var listen = Flags.Text("--listen-addr", "Listen address (format: <ip|interface>[:port])", "node-addr");
        var advertise = Flags.Text("--advertise-addr", "Advertised address (format: <ip|interface>[:port])");
        var dataPath = Flags.Text("--data-path-addr", "Address or interface to use for data path traffic");
        var dataPort = Flags.Text("--data-path-port", "Port number to use for data path traffic (1024 - 49151)", "uint32");
        var pool = Flags.List("--default-addr-pool", "Default address pool in CIDR format", "ipNetSlice");
        var mask = Flags.Text("--default-addr-pool-mask-length", "Default address pool subnet mask length", "uint32");
        var availability = Flags.Text("--availability", "Availability of the node (active, pause, drain)");
        var force = Flags.Switch("--force-new-cluster", "Force create a new cluster from current state");
        var locked = Flags.Switch("--autolock", "Enable manager autolocking (requiring an unlock key to start a stopped manager)");
        var expiry = Flags.Text("--cert-expiry", "Validity period for node certificates (ns|us|ms|s|m|h)", "duration");
        var heartbeat = Flags.Text("--dispatcher-heartbeat", "Dispatcher heartbeat period (ns|us|ms|s|m|h)", "duration");
        var history = Flags.Text("--task-history-limit", "Task history retention limit", "int");
        var more = new SwarmSpecFlags();
        return new Command("init", "Initialize a cluster").WithAction(
            shell, [listen, advertise, dataPath, dataPort, pool, mask, availability, force, locked, expiry, heartbeat, history,
                .. more.All], async (call, stop) =>
        {
            var spec = more.Apply(call, new SwarmSpec());
            if (FlagValues.Parse(call, expiry, Compose.Values.GoDurations.Parse) is { } validity)
                spec = spec with { CaConfig = spec.CaConfig with { NodeCertExpiry = validity } };
            if (FlagValues.Parse(call, heartbeat, Compose.Values.GoDurations.Parse) is { } period)
                spec = spec with { Dispatcher = spec.Dispatcher with { HeartbeatPeriod = period } };
            if (FlagValues.Count(call, history) is { } limit)
                spec = spec with { Orchestration = spec.Orchestration with { TaskHistoryRetentionLimit = (long)limit } };
            var request = new SwarmInitRequest
            {
                ListenAddr = call.Get(listen) ?? "0.0.0.0:2377",
                AdvertiseAddr = call.Get(advertise),
                DataPathAddr = call.Get(dataPath),
                DataPathPort = (uint)(FlagValues.Count(call, dataPort) ?? 0),
                DefaultAddrPool = call.Get(pool) ?? [],
                SubnetSize = (uint)(FlagValues.Count(call, mask) ?? 0),
                ForceNewCluster = call.Get(force),
                AutoLockManagers = call.Get(locked),
                Availability = FlagValues.OneOf(call, availability, "active", "pause", "drain"),
                Spec = spec,
            };
            await call.WaitForDaemonAsync(stop);
            var node = await call.Client.SendAsync<SwarmInitRequest, string>(HttpMethod.Post, "/swarm/init", request, stop);
            await call.Shell.Out.WriteLineAsync(
                string.Create(CultureInfo.InvariantCulture, $"Swarm initialized: current node ({node}) is now a manager."));
            await call.Shell.Out.WriteLineAsync();
            await JoinTokenCommand.ExplainAsync(call, "worker", stop);
            await call.Shell.Out.WriteLineAsync(
                "To add a manager to this swarm, run 'orch swarm join-token manager' and follow the instructions.");
            if (call.Get(locked))
            {
                await call.Shell.Out.WriteLineAsync();
                await UnlockCommands.ExplainAsync(call, stop);
            }

            await more.ReportAsync(call, stop);
            if (request.AdvertiseAddr is not null)
                await call.WarnAsync((await call.Client.GetAsync<InfoReply>("/info", stop)).Swarm.Warnings);
            return 0;
        });
    }

    private static Command Inspect(Shell shell)
    {
        var format = Flags.Text("--format", Flags.FormatWords, "string", "-f");
        return new Command("inspect", "Display detailed information on the cluster").WithAction(shell, [format], async (call, stop) =>
        {
            var swarm = await call.Client.GetJsonAsync("/swarm", stop);
            await call.Shell.Out.WriteLineAsync(call.Get(format) is null or "" or "json"
                ? swarm.GetRawText()
                : Template.Parse(call.Get(format)!).Render(swarm));
            return 0;
        });
    }

    private static Command Leave(Shell shell)
    {
        var force = Flags.Switch("--force", "Force this node to leave the cluster, ignoring warnings", "-f");
        return new Command("leave", "Leave the cluster").WithAction(shell, [force], async (call, stop) =>
        {
            await call.Client.SendAsync(HttpMethod.Post, EngineClient.Query("/swarm/leave", ("force", call.Get(force) ? "1" : null)), stop);
            await call.Shell.Out.WriteLineAsync("Node left the swarm.");
            return 0;
        });
    }
}
