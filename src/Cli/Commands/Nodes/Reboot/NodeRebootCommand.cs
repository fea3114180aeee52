using System.CommandLine;
using System.Net;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Nodes.Reboot;

/// <summary><c>orch node reboot</c>: checks all nodes, prints the plan, and reboots one node at a time.</summary>
internal sealed class NodeRebootCommand
{
    private const string BootIdPath = "/proc/sys/kernel/random/boot_id";

    /// <summary>A host that goes off may not close its connections. With this option, ssh notices that within 20 s.</summary>
    private const string KeepAlive = "ServerAliveInterval=5";

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(15);

    private readonly RestartFlags flags = new(RestartKind.Reboot);
    private readonly Option<string[]> ignore = Flags.List("--ignore", "Do not check or wait for this service or volume", "name");
    private readonly Option<string?> timeout = Flags.Text(
        "--timeout", "Time for a node to come back with all services and standby copies (default 15m)", "duration");

    internal static Command Create(Shell shell)
    {
        var own = new NodeRebootCommand();
        return new Command("reboot", "Reboot nodes over ssh, one node at a time")
            .WithAction(shell, [.. own.flags.Symbols, own.ignore, own.timeout], own.RunAsync);
    }

    private async Task<int> RunAsync(Invocation call, CancellationToken stop)
    {
        flags.CheckChoice(call);
        var options = new RebootOptions(ReadTimeout(call), call.Get(ignore) ?? []) { Flags = [.. RepeatFlags(call)] };
        var own = (await call.Client.GetAsync<InfoReply>("/info", stop)).Swarm;
        using var cluster = new ClusterConnections(call, own, [.. flags.ListSshOptions(call), KeepAlive]);
        var swarm = await cluster.OpenAsync(unlocks: !flags.IsDryRun(call), stop);
        var abandoned = await RestartLease.AwaitEndAsync(call, cluster, swarm, stop);

        var state = await cluster.CallAsync(RestartState.ReadAsync, stop);
        var work = await cluster.CallAsync(Workload.ReadAsync, stop);
        var chosen = await flags.SurveyAsync(call, cluster, state.Nodes, stop);
        var plan = RebootPlan.Create(state, work.Without(options.Ignored), chosen, await ReadIdentityAsync(stop));
        var unknown = options.Ignored.Where(name => !work.Has(name)).Select(name => $"--ignore: no service or volume is named {name}");
        if (unknown.Concat(plan.Problems).ToList() is [_, ..] problems)
            throw flags.Refuse(problems);

        await call.Shell.Out.WriteAsync(RebootPlanText.Render(plan, state, call.Shell.Screen));
        if (flags.IsDryRun(call))
            return 0;
        if (!await flags.ConfirmAsync(call, stop))
            return 1;
        await new RollingReboot(call, cluster, new(call, cluster, RestartKind.Reboot, abandoned), options).RunAsync(plan, stop);
        await NodeAddCommand.PrintAsync(call.Shell, $"{Humanized.Count(chosen.Count, "node has", "nodes have")} rebooted.");
        return 0;
    }

    private TimeSpan ReadTimeout(Invocation call)
    {
        if (call.Get(timeout) is not { } text)
            return DefaultTimeout;
        return GoDuration.Parse(text) is { Ticks: > 0 } time
            ? time
            : throw new CommandException($"invalid value '{text}' for --timeout: write a duration such as 30m");
    }

    private IEnumerable<string> RepeatFlags(Invocation call) => flags.RepeatLogins(call)
        .Concat((call.Get(ignore) ?? []).SelectMany(name => new[] { ignore.Name, name }))
        .Concat(call.Get(timeout) is { } time ? [timeout.Name, time] : []);

    /// <summary>This host's <see cref="RemoteHostFacts.Identity"/>; null on another system than Linux.</summary>
    private static async Task<string?> ReadIdentityAsync(CancellationToken stop) =>
        File.Exists(BootIdPath) ? $"{Dns.GetHostName()} {(await File.ReadAllTextAsync(BootIdPath, stop)).Trim()}" : null;
}
