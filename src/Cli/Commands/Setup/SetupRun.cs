using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Problems;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Commands.Setup.Firewalls;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>
/// The stages of <c>orch setup</c> and <c>orch node replace</c>. All problems before the first change are reported together.
/// </summary>
internal sealed class SetupRun(Invocation call, SetupFlags flags) : IDisposable
{
    private readonly SetupRequest request = flags.Read(call);
    private readonly List<string> problems = [];
    private ReleaseSource? release;

    internal ServerLogins Logins { get; } = new(call.Shell, call.Get(flags.Ssh) ?? []);

    public void Dispose()
    {
        release?.Dispose();
        Logins.Dispose();
    }

    internal async Task InspectServersAsync(CancellationToken stop)
    {
        await call.WarnAsync([$"Checking {Humanized.Count(flags.ListServers(call).Length, "server")}"]);
        problems.AddRange(await Logins.AddNamedAsync(flags.ListServers(call), stop));
        if (Logins.Servers.Count == 0)
            throw Refuse();
    }

    internal async Task<T> RequireAsync<T>(Func<Task<T>> step) where T : class => await TryAsync(step) ?? throw Refuse();

    /// <summary>Opens the cluster port if the managers have no leader, which everything else needs. False: a dry run ends here.</summary>
    internal async Task<bool> RepairFirewallsAsync(ClusterTarget target, CancellationToken stop)
    {
        if (target.Client is null || problems.Count > 0 || FirewallRepairPlan.Create(Logins.Servers) is not [_, ..] repairs
            || await HasLeaderAsync(target.Client, stop))
            return true;
        await PrintAsync(SetupText.Repair(repairs).Append(""));
        if (!await ConfirmAsync(stop))
            return false;
        await new ServerSteps(call.Shell, Logins).OpenPortsAsync(repairs, stop);
        return true;
    }

    /// <param name="replaced">The node whose place the named server takes.</param>
    internal async Task<SetupPlan> PlanAsync(ClusterTarget target, Node? replaced, CancellationToken stop)
    {
        var state = await ReadStateAsync(target.Client, replaced, stop);
        problems.AddRange(state.Servers.Select(server => ServerChecks.CheckMembership(server, state, target)).OfType<string>());
        release = state.Servers.Any(SetupPlan.NeedsRelease) ? await TryAsync(() => flags.Release.OpenAsync(call, stop)) : null;
        var wanted = request with { Spec = flags.Apply(call, state.Swarm?.Spec ?? new()), Replaced = replaced };
        var plan = SetupPlan.Create(state, wanted, release?.Files ?? []);
        problems.AddRange(plan.Problems);
        return problems.Count == 0 ? plan : throw Refuse();
    }

    /// <summary>False for a dry run.</summary>
    /// <exception cref="CommandException">The user does not agree, or cannot be asked.</exception>
    internal async Task<bool> ConfirmAsync(CancellationToken stop)
    {
        if (call.Get(flags.DryRun) || call.Get(flags.Yes))
            return !call.Get(flags.DryRun);
        if (!call.Shell.InputIsTerminal)
            throw new CommandException("Nothing was changed: without a terminal, confirm the plan with --yes");
        return await Confirmation.AskAsync(call, "Continue?", stop) ? true : throw new CommandException("Nothing was changed.");
    }

    /// <summary>Returns a client of a manager.</summary>
    internal async Task<EngineClient> ApplyAsync(SetupPlan plan, ClusterTarget target, ContextPlan? context, CancellationToken stop)
    {
        var steps = new ServerSteps(call.Shell, Logins);
        await steps.PrepareAsync(plan, release, stop);
        var manager = await new ClusterSteps(call, plan, Logins).RunAsync(target.Client, context, stop);
        if (request.MakesDeployKeys)
            await steps.PrintDeployKeysAsync(plan, stop);
        return manager;
    }

    /// <summary>
    /// Starts a container as the user's next command will: through the saved context, in a new login that has the user's new group.
    /// Returns the cluster's problems.
    /// </summary>
    internal async Task<ProblemOverview> ProveAsync(EngineClient manager, string? context, CancellationToken stop)
    {
        var client = context is null ? manager : Logins.Connect(context, call.Config.Folder);
        try
        {
            if (!call.Get(flags.DryRun))
                await TrialContainer.RunAsync(client, stop);
            return await ProblemCommands.ReadAsync(client, all: false, stop);
        }
        catch (Exception failure) when (failure is CommandException or EngineException or EngineUnreachableException)
        {
            throw new CommandException(
                $"The cluster runs, but no container starts{(context is null ? "" : $" through the context {context}")}: {failure.Message}");
        }
    }

    internal Task PrintProblemsAsync(ProblemOverview list) => ProblemCommands.WriteAsync(call, list);

    internal async Task PrintAsync(IEnumerable<string> lines)
    {
        foreach (var line in lines)
            await NodeAddCommand.PrintAsync(call.Shell, line);
    }

    private static async Task<bool> HasLeaderAsync(EngineClient manager, CancellationToken stop)
    {
        try
        {
            await manager.GetAsync<Swarm>("/swarm", stop);
            return true;
        }
        catch (EngineException leaderless) when (leaderless.Status == 503)
        {
            return false;
        }
    }

    /// <summary>A replaced node that is down does not count, so that the new server may have its name and its address.</summary>
    private async Task<SetupState> ReadStateAsync(EngineClient? manager, Node? replaced, CancellationToken stop)
    {
        if (manager is null)
            return await ServerProbes.IdentifyAsync(new(Logins.Servers, null, []), Logins, stop);
        var swarm = await NodeJoin.WithLeaderAsync(call.Shell.Time, () => manager.GetAsync<Swarm>("/swarm", stop), stop);
        var all = await NodeJoin.WithLeaderAsync(call.Shell.Time, () => manager.GetAsync<IReadOnlyList<Node>>("/nodes", stop), stop);
        List<Node> nodes = [.. all.Where(node => node.Id != replaced?.Id || replaced.Status.State == NodeState.Ready)];
        var encrypts = request.Encrypt == true && swarm.Spec.WireGuard is not { Enabled: true };
        var changesAllNodes = request.MakesDeployKeys || request.Packages.Count > 0 || encrypts;
        if (Logins.Servers.Any(server => server.IsNew) || replaced is not null || changesAllNodes)
            await Logins.AddNodesAsync(manager, nodes, stop);
        return await ServerProbes.IdentifyAsync(new(Logins.Servers, swarm, nodes), Logins, stop);
    }

    /// <summary>Null if the step fails; its message is then added to the problems.</summary>
    private async Task<T?> TryAsync<T>(Func<Task<T>> step) where T : class
    {
        try
        {
            return await step();
        }
        catch (CommandException failure)
        {
            problems.Add(failure.Message);
            return null;
        }
    }

    private CommandException Refuse() => new(string.Join('\n', problems) + "\nNothing was changed.");
}
