using System.Net;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Swarms;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Nodes.Restarts;

/// <summary>
/// The connections of an upgrade or a reboot to its nodes. A call to the cluster goes to any manager that can serve it, because the
/// client's own manager restarts too, and may be locked.
/// </summary>
/// <param name="own">The state of the node at the client's own address.</param>
/// <param name="options">The user's options of ssh.</param>
internal sealed class ClusterConnections(Invocation call, SwarmInfo own, IReadOnlyList<string> options) : IDisposable
{
    private const int Unavailable = 503;

    private readonly SshLoginPlan logins = new(call.Client.Server, own.NodeId);
    private readonly Dictionary<string, NodeConnection> nodes = new(StringComparer.Ordinal);
    private volatile EngineClient[] managers = [call.Client];

    internal NodeConnection this[NodeId node] => nodes[node.Value];

    /// <summary>Logs in to a node, unless that has been done.</summary>
    /// <exception cref="CommandException">No login leads to the node. The message has the reason of each.</exception>
    internal async Task<NodeConnection> ConnectAsync(LoginTarget node, bool isManager, CancellationToken stop)
    {
        if (nodes.TryGetValue(node.NodeId, out var known))
            return known;
        var failures = new List<string>();
        foreach (var login in logins.For(node))
        {
            try
            {
                var connection = nodes[node.NodeId] = await NodeConnection.OpenAsync(call.Shell, login, options, node.NodeId, stop);

                // The client's own connection would log in for each call while its daemon restarts.
                if (isManager)
                    managers = [connection.Client, .. managers.Where(other => other != call.Client || node.NodeId != own.NodeId)];
                return connection;
            }
            catch (CommandException failed)
            {
                failures.Add(login.Jump is null ? failed.Message : $"via {login.Jump}: {failed.Message}");
            }
        }

        throw new CommandException(failures.Count == 0 ? "it has reported no address" : string.Join("; ", failures));
    }

    internal Task<T> GetAsync<T>(string path, CancellationToken stop) =>
        CallAsync((client, token) => client.GetAsync<T>(path, token), stop);

    /// <summary>The call may reach several managers, so its repetition must do no harm.</summary>
    internal async Task<T> CallAsync<T>(Func<EngineClient, CancellationToken, Task<T>> request, CancellationToken stop)
    {
        var all = managers;
        for (var index = 0; ; index++)
        {
            try
            {
                return await NodeConnection.CallAsync(all[index], request, call.Shell.Time, stop);
            }
            catch (Exception away) when (IsUnavailable(away) && index < all.Length - 1)
            {
                // The next manager gets the call.
            }
        }
    }

    /// <summary>Whether a call has failed because its daemon is away, is locked or has no leader.</summary>
    internal static bool IsUnavailable(Exception failure) =>
        failure is EngineUnreachableException or EngineException { Status: Unavailable };

    /// <summary>
    /// Reads the swarm, also after an interrupted command has left a manager locked. If the other managers have no majority, nobody but the
    /// user has the key.
    /// </summary>
    /// <param name="unlocks">Whether the user may be asked for the key.</param>
    internal async Task<Swarm> OpenAsync(bool unlocks, CancellationToken stop)
    {
        if (own.ControlAvailable || own.LocalNodeState == LocalNodeState.Locked)
        {
            if (await TryReadSwarmAsync(stop) is { } swarm)
                return swarm;
            await ConnectManagersAsync(stop);
            if (await TryReadSwarmAsync(stop) is { } throughOthers)
                return throughOthers;
            if (unlocks && nodes.Values.Where(node => node.IsLocked).ToList() is { Count: > 0 } locked)
                await UnlockWithInputAsync(locked, stop);
        }

        return await GetAsync<Swarm>("/swarm", stop);
    }

    /// <summary>Reads the cluster and one node's host as they are now.</summary>
    internal async Task<(RestartState State, SurveyedNode Target)> SurveyAgainAsync(SurveyedNode target, CancellationToken stop)
    {
        var facts = await this[target.Node.Id].InspectAsync(stop);
        var state = await CallAsync(RestartState.ReadAsync, stop);
        var node = state.Nodes.FirstOrDefault(node => node.Id == target.Node.Id)
            ?? throw new CommandException($"{target.Name} has been removed from the cluster: repeat the command");
        return (state, new(node, facts) { Login = target.Login });
    }

    /// <summary>Read it before each use, because the key may be rotated. Empty for a worker, and without autolock.</summary>
    internal async Task<string> ReadUnlockKeyAsync(SurveyedNode target, CancellationToken stop) =>
        target.Node.ManagerStatus is null ? "" : (await GetAsync<UnlockKeyReply>("/swarm/unlockkey", stop)).UnlockKey;

    /// <summary>Unlocks those of the nodes that are locked, with the key that the other managers have.</summary>
    internal async Task UnlockAsync(IEnumerable<SurveyedNode> targets, CancellationToken stop)
    {
        foreach (var locked in targets.Where(target => target.IsLocked))
        {
            await this[locked.Node.Id].UnlockAsync(await ReadUnlockKeyAsync(locked, stop), stop);
            await NodeAddCommand.PrintAsync(call.Shell, $"{locked.Name}: is unlocked");
        }
    }

    /// <summary>Asks the node's manager last from now on. A call to a host that is off lasts until its timeout.</summary>
    internal void Avoid(NodeId node) => managers = [.. managers.OrderBy(client => client == this[node].Client)];

    public void Dispose()
    {
        foreach (var node in nodes.Values)
            node.Dispose();
    }

    private async Task<Swarm?> TryReadSwarmAsync(CancellationToken stop)
    {
        try
        {
            return await GetAsync<Swarm>("/swarm", stop);
        }
        catch (Exception away) when (IsUnavailable(away))
        {
            return null;
        }
    }

    private async Task ConnectManagersAsync(CancellationToken stop)
    {
        var others = own.RemoteManagers.Select(
            peer => new LoginTarget(peer.NodeId, IPEndPoint.TryParse(peer.Addr, out var endpoint) ? endpoint.Address.ToString() : null));
        foreach (var manager in others.Prepend(new(own.NodeId, own.NodeAddr)).DistinctBy(manager => manager.NodeId))
        {
            try
            {
                await ConnectAsync(manager, isManager: true, stop);
            }
            catch (CommandException failed)
            {
                await call.WarnAsync([$"WARNING: cannot log in to the manager {manager.NodeId}: {failed.Message}"]);
            }
        }
    }

    private async Task UnlockWithInputAsync(List<NodeConnection> locked, CancellationToken stop)
    {
        var names = string.Join(", ", locked.Select(node => node.Login.Name));
        await call.WarnAsync([$"Locked: {names}. No other manager can provide the unlock key, so it is read from standard input."]);
        if (await UnlockCommands.ReadAsync(call, stop) is not { Length: > 0 } key)
            throw new CommandException("no unlock key was given: run 'orch swarm unlock' on the locked managers, and repeat the command");
        foreach (var node in locked)
            await node.UnlockAsync(key, stop);
    }
}
