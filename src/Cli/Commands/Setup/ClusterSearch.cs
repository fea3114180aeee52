using Orchestrator.Cli.Client;
using Orchestrator.Cli.Client.Contexts;
using Orchestrator.Cli.Commands.Contexts;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>
/// Finds the cluster that a command names: by <c>--name</c>, by a flag or a variable, or by one of its managers. A command that names none
/// means the cluster of the current context.
/// </summary>
internal sealed class ClusterSearch(Invocation call, ServerLogins logins)
{
    private const string Separate = "For a separate cluster, use --name with a new name";

    private readonly ContextStore store = call.Contexts();

    /// <summary>The flag that describes a new cluster, in a command whose plan nobody confirms.</summary>
    internal string? NewClusterFlag { get; init; }

    private Server? Manager { get; } =
        logins.Servers.FirstOrDefault(server => server.Swarm is { ControlAvailable: true, LocalNodeState: LocalNodeState.Active });

    private ClusterTarget FromServers => new() { Client = Manager is null ? null : logins.ClientOf(Manager) };

    /// <exception cref="CommandException">The choice is uncertain, and a wrong cluster could be made or joined.</exception>
    internal async Task<ClusterTarget> FindAsync(string? name, CancellationToken stop)
    {
        if (name is not null)
            return store.Find(name) is { } named ? await FromContextAsync(named, stop) : FromServers with { NewName = name };
        if (ClusterTarget.IsChosenExplicitly(call))
        {
            var isManager = await LeadsToManagerAsync(call.Client, ClusterTarget.Describe(call), stop);
            return isManager ? ClusterTarget.FromClient(call) : FromServers;
        }

        if (store.List().Where(IsOfServers).OrderByDescending(saved => saved.Name == call.Context.Name).FirstOrDefault() is { } own)
            return FromOwnContext(own);
        return Manager is not null ? FromServers : await FromCurrentAsync(stop);
    }

    private bool IsOfServers(EngineContext context) => (context.Cluster, Manager?.Swarm?.Cluster) is ({ } known, { } found)
        ? known.Id == found.Id
        : logins.Servers.Any(server => server.Url == context.Host);

    /// <summary>The context's own server may have been installed again.</summary>
    private ClusterTarget FromOwnContext(EngineContext context)
    {
        if (Manager is not null)
            return FromServers with { Context = context.Name };
        var server = logins.Servers.First(named => named.Url == context.Host);
        if (server.IsNew && context.Cluster is { Managers.Count: > 0 } cluster)
        {
            throw new CommandException($"{server.Name} was a manager of the cluster of the context {context.Name}. To put it back: "
                + $"orch --context {context.Name} node replace {cluster.NodeId} {ShellQuoting.Quote(server.Name)}\n{Separate}");
        }

        return new()
        {
            Context = context.Name,
            Warning = logins.Servers.All(named => named.IsNew)
                ? $"{server.Name} was in the cluster of the context {context.Name}. If that cluster still runs, "
                  + "also specify one of its managers"
                : null,
        };
    }

    private async Task<ClusterTarget> FromContextAsync(EngineContext context, CancellationToken stop)
    {
        if (IsOfServers(context) && (Manager is not null || context.Cluster is not { Managers.Count: > 0 }))
            return FromOwnContext(context);
        var (client, chosenBy) = (Connect(context), $"the context {context.Name}");
        try
        {
            return client is not null && await LeadsToManagerAsync(client, chosenBy, stop)
                ? new() { Client = client, Context = context.Name, ChosenBy = chosenBy }
                : throw new CommandException(
                    $"the context {context.Name} exists, but does not point to an orch cluster: choose another --name");
        }
        catch (CommandException) when (Manager is not null && context is { Cluster: null } && client?.Address.Ssh is not null)
        {
            return FromServers with { Context = context.Name, IsContextStale = true };
        }
    }

    /// <summary>The first command of another project must not add its servers to production.</summary>
    private async Task<ClusterTarget> FromCurrentAsync(CancellationToken stop)
    {
        var (context, chosenBy) = (store.Find(call.Context.Name), ClusterTarget.Describe(call));
        var joins = logins.Servers.Any(server => server.IsNew);
        var client = context is null ? call.Client : Connect(context);
        if (client is null || !await LeadsToManagerAsync(client, chosenBy, stop))
            return FromServers;
        var target = new ClusterTarget { Client = client, Context = context?.Name, ChosenBy = chosenBy };
        if (!joins)
            return target;
        if (context is null)
            throw Uncertain("The command specifies no cluster", $"write 'orch -H unix://{EngineAddress.DefaultPath} setup'");
        if (NewClusterFlag is { } flag)
            throw Uncertain($"{flag} describes a new cluster", $"use --name {context.Name}");
        return target with { Warning = $"the command specifies no cluster, so the servers join the cluster of {chosenBy}. {Separate}" };

        CommandException Uncertain(string reason, string remedy) =>
            new($"{reason}, but {chosenBy} has one. To add the servers to that cluster, {remedy}. {Separate}");
    }

    /// <summary>Null for the pipe of Docker on Windows.</summary>
    private EngineClient? Connect(EngineContext context) =>
        context.Host.StartsWith("npipe:", StringComparison.Ordinal) ? null : logins.Connect(context.Name, call.Config.Folder);

    /// <summary>False if the address leads to Docker, to a host outside of any cluster, or to a local socket without a daemon.</summary>
    private static async Task<bool> LeadsToManagerAsync(EngineClient client, string chosenBy, CancellationToken stop)
    {
        InfoReply info;
        try
        {
            info = await client.GetAsync<InfoReply>("/info", stop);
        }
        catch (EngineUnreachableException) when (client.Address is { Ssh: null, Tcp: null })
        {
            return false;
        }
        catch (EngineUnreachableException failure)
        {
            throw new CommandException(
                $"{failure.Message}\nThe cluster of {chosenBy} cannot be reached: also specify one of its managers. {Separate}");
        }

        if (info.DefaultRuntime != "orch" || info.Swarm.LocalNodeState == LocalNodeState.Inactive)
            return false;
        return info.Swarm switch
        {
            { LocalNodeState: LocalNodeState.Locked } =>
                throw new CommandException($"the manager of {chosenBy} is locked: run 'orch swarm unlock' first. {Separate}"),
            { ControlAvailable: false } => throw new CommandException(
                $"{chosenBy} points to {info.Name}, which is not a manager. {Separate}"),
            _ => true,
        };
    }
}
