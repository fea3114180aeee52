using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>A host that is to become a node.</summary>
/// <param name="Name">The host's login, for messages.</param>
/// <param name="Address">The value of <c>--advertise-addr</c>; null: the host's daemon chooses.</param>
internal sealed record JoiningHost(string Name, bool IsManager, string? Address);

/// <summary>The steps with which <c>orch setup</c> and <c>orch node add</c> make a host a node. Each can be repeated.</summary>
internal static class NodeJoin
{
    internal const string ListenAddress = "0.0.0.0:2377";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Repeats a request to a manager while the cluster has no leader: a change of the managers can cause an election.</summary>
    internal static async Task<T> WithLeaderAsync<T>(TimeProvider time, Func<Task<T>> request, CancellationToken stop)
    {
        for (var began = time.GetTimestamp(); ; await Task.Delay(PollInterval, time, stop))
        {
            try
            {
                return await request();
            }
            catch (EngineException busy) when (busy.Status == 503 && time.GetElapsedTime(began) < Timeout)
            {
                // Ask again.
            }
        }
    }

    /// <summary>Gives the node the labels, and promotes it if <paramref name="manager"/> is set.</summary>
    internal static Task CompleteAsync(
        Invocation call, string id, bool manager, IReadOnlyDictionary<string, string> labels, CancellationToken stop) => WithLeaderAsync(
        call.Shell.Time, () => NodeCommands.ChangeAsync(call, id, node => Completed(node.Spec, manager, labels), stop), stop);

    internal static string DescribeInstall(RemoteHostFacts facts) =>
        facts.Version is null ? "installing orch" : $"replacing orch {facts.Version}";

    /// <summary>Joins the host, unless it is a node of this swarm already. Returns its node id.</summary>
    /// <param name="call">Has the client of a manager.</param>
    /// <param name="there">The client of the host's daemon.</param>
    internal static async Task<string> JoinAsync(Invocation call, EngineClient there, JoiningHost host, CancellationToken stop)
    {
        var tokens = (await WithLeaderAsync(call.Shell.Time, () => call.Client.GetAsync<Swarm>("/swarm", stop), stop)).JoinTokens;
        var request = new SwarmJoinRequest
        {
            ListenAddr = ListenAddress,
            AdvertiseAddr = host.Address,
            JoinToken = host.IsManager ? tokens?.Manager : tokens?.Worker,
            RemoteAddrs = [.. (await call.Client.GetAsync<InfoReply>("/info", stop)).Swarm.RemoteManagers.Select(m => m.Addr)],
        };
        var state = await ReadStateAsync();
        if (state.LocalNodeState != LocalNodeState.Inactive)
        {
            if (!await IsMemberAsync(call, state.NodeId, stop))
                throw new CommandException($"{host.Name} is a node of another swarm: run 'orch swarm leave' there first");
            await NodeAddCommand.PrintAsync(call.Shell, $"{host.Name}: is already node {state.NodeId}");
            return state.NodeId;
        }

        try
        {
            await there.SendAsync(HttpMethod.Post, "/swarm/join", request, stop);
        }
        catch (EngineException refused)
        {
            // A daemon finishes the join of an interrupted command, and goes on with a slow join after it has reported a timeout.
            if (!await IsMemberAsync(call, (await ReadStateAsync()).NodeId, stop))
                throw new CommandException($"{host.Name} cannot join: {CommandLine.Message(refused, call.Typed)}");
        }

        state = await ReadStateAsync();
        await call.WarnAsync(state.Warnings);
        return state.NodeId;

        async Task<SwarmInfo> ReadStateAsync() => (await there.GetAsync<InfoReply>("/info", stop)).Swarm;
    }

    internal static async Task<bool> IsMemberAsync(Invocation call, string node, CancellationToken stop)
    {
        var nodes = await WithLeaderAsync(call.Shell.Time, () => call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop), stop);
        return nodes.Any(n => n.Id.Value == node);
    }

    /// <summary>The node's spec with what the command asks for; null if it has that already.</summary>
    internal static NodeSpec? Completed(NodeSpec spec, bool manager, IReadOnlyDictionary<string, string> labels)
    {
        var missing = labels.Where(l => spec.Labels.GetValueOrDefault(l.Key) != l.Value).ToList();
        if (missing.Count == 0 && (!manager || spec.Role == NodeRole.Manager))
            return null;
        return spec with
        {
            Role = manager ? NodeRole.Manager : spec.Role,
            Labels = spec.Labels.Where(l => !labels.ContainsKey(l.Key)).Concat(labels).ToDictionary(StringComparer.Ordinal),
        };
    }

    /// <summary>Waits until the node works in the role of its spec. Returns the words that say so.</summary>
    internal static async Task<string> WaitUntilReadyAsync(Invocation call, string host, string id, CancellationToken stop)
    {
        var began = call.Shell.Time.GetTimestamp();
        while (true)
        {
            var node = await WithLeaderAsync(call.Shell.Time, () => call.Client.GetAsync<Node>($"/nodes/{id}", stop), stop);
            if (node.Status.State == NodeState.Ready
                && (node.Spec.Role == NodeRole.Worker || node.ManagerStatus is { Reachability: Reachability.Reachable }))
                return $"is ready as {(node.ManagerStatus is null ? "worker" : "manager")} {node.Description?.Hostname} ({id})";
            if (call.Shell.Time.GetElapsedTime(began) > Timeout)
            {
                throw new CommandException($"{host} joined as node {id}, but is not ready after {Timeout.TotalSeconds:F0} s: 'journalctl "
                    + "-u orch' on that host shows details");
            }

            await Task.Delay(PollInterval, call.Shell.Time, stop);
        }
    }
}
