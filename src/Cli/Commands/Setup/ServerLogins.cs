using System.Net;
using System.Net.Sockets;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>Logs in to the servers of one run, collects their facts, and owns the connections.</summary>
/// <param name="options">The user's options of ssh.</param>
internal sealed class ServerLogins(Shell shell, IReadOnlyList<string> options) : IDisposable
{
    private readonly List<Server> servers = [];
    private readonly Dictionary<string, SshHost> hosts = new(StringComparer.Ordinal);
    private readonly Dictionary<string, EngineClient> clients = new(StringComparer.Ordinal);
    private readonly Stack<IDisposable> owned = new();

    internal IReadOnlyList<Server> Servers => servers;

    internal IReadOnlyList<string> Options => options;

    internal SshHost HostOf(Server server) => hosts[server.Name];

    internal EngineClient ClientOf(Server server) => clients[server.Name];

    /// <summary>A client for a saved context.</summary>
    internal EngineClient Connect(string context, string config) =>
        Own(shell.Connect(new(null) { Context = context, Config = config, SshOptions = options }));

    /// <summary>
    /// Inspects the servers one after the other, because ssh may ask for a password or a host key. Returns the problems of those that it
    /// could not inspect.
    /// </summary>
    internal async Task<List<string>> AddNamedAsync(IEnumerable<string> names, CancellationToken stop)
    {
        List<string> problems = [];
        foreach (var name in names)
        {
            try
            {
                if (hosts.ContainsKey(name))
                    throw new CommandException($"{name} is specified twice");
                var host = hosts[name] = Own(new SshHost(shell, name, options));
                var facts = await HostInstaller.InspectAsync(host, stop);
                var client = clients[name] = Own(host.Connect());
                var swarm = facts.Active ? (await client.GetAsync<InfoReply>("/info", stop)).Swarm : null;
                servers.Add(await SurveyAsync(name, facts, stop) with
                {
                    Url = host.Address.Url,
                    Swarm = swarm?.LocalNodeState == LocalNodeState.Inactive ? null : swarm,
                    Resolved = await ResolveAsync(host, stop),
                });
            }
            catch (Exception failure) when (failure is CommandException or EngineUnreachableException or EngineException)
            {
                problems.Add(failure is EngineException ? $"{name}: {failure.Message}" : failure.Message);
            }
        }

        return problems;
    }

    /// <summary>Inspects the nodes that the command does not name. The plan reports those for which no login works.</summary>
    internal async Task AddNodesAsync(EngineClient manager, IReadOnlyList<Node> nodes, CancellationToken stop)
    {
        var own = (await manager.GetAsync<InfoReply>("/info", stop)).Swarm.NodeId;
        var logins = new SshLoginPlan(manager.Server, own);
        List<string> all = [.. options.Union(manager.Address.Ssh?.Options ?? [], StringComparer.Ordinal)];
        foreach (var node in nodes.Where(node => node.Status.State == NodeState.Ready && !SetupPlan.IsBehindNat(node)))
        {
            if (servers.Exists(server => server.Swarm?.NodeId == node.Id.Value))
                continue;
            var target = new LoginTarget(node.Id.Value, node.Status.Addr) { Label = node.Spec.Labels.GetValueOrDefault(SshLabel.Key) };
            if (await TryLoginsAsync(logins.For(target), node, all, stop) is not { } connection)
                continue;
            var name = node.Description?.Hostname is { } hostname && !hosts.ContainsKey(hostname) ? hostname : node.Id.Value;
            (hosts[name], clients[name]) = (connection.Host, connection.Client);
            servers.Add(await SurveyAsync(name, connection.Facts, stop) with
            {
                Swarm = await connection.ReadStateAsync(stop), Resolved = await ResolveAsync(connection.Host, stop),
            });
        }
    }

    public void Dispose()
    {
        while (owned.TryPop(out var connection))
            connection.Dispose();
    }

    private async Task<NodeConnection?> TryLoginsAsync(
        IReadOnlyList<SshLogin> logins, Node node, IReadOnlyList<string> sshOptions, CancellationToken stop)
    {
        foreach (var login in logins)
        {
            try
            {
                return Own(await NodeConnection.OpenAsync(shell, login, sshOptions, node.Id.Value, stop));
            }
            catch (CommandException failure)
            {
                await shell.WriteErrorAsync(failure.Message);
            }
        }

        return null;
    }

    private async Task<Server> SurveyAsync(string name, RemoteHostFacts host, CancellationToken stop)
    {
        var text = await hosts[name].RunScriptAsync("inspecting the network", HostScripts.Read("survey.sh"), stop);
        try
        {
            var facts = ServerFacts.Parse(text);
            return new(name, host, facts)
            {
                ClockOffset = facts.Time - shell.Time.GetUtcNow(),
                IsLocal = facts.Hostname == Dns.GetHostName() && facts.ClientAddress is { } client
                    && (IPAddress.IsLoopback(client) || facts.Find(client) is not null),
            };
        }
        catch (FormatException e)
        {
            throw new CommandException($"{name}: {e.Message}; it printed: {text.Trim()}");
        }
    }

    private async Task<IReadOnlyList<IPAddress>> ResolveAsync(SshHost host, CancellationToken stop)
    {
        try
        {
            return await Dns.GetHostAddressesAsync(await shell.Ssh.ReadHostNameAsync(host.Address, stop), stop);
        }
        catch (Exception unknown) when (unknown is SocketException or ArgumentException)
        {
            return []; // only a jump host or a ProxyCommand knows the name
        }
    }

    private T Own<T>(T connection) where T : IDisposable
    {
        owned.Push(connection);
        return connection;
    }
}
