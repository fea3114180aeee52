using Orchestrator.Cli.Client;
using Orchestrator.Cli.Client.Contexts;
using Orchestrator.Cli.Commands.Contexts;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>The cluster that setup works on.</summary>
internal sealed record ClusterTarget
{
    private const string Separate = "For a separate cluster, give --name with a new name";

    /// <summary>A client of one of its managers; null for a new cluster.</summary>
    internal EngineClient? Client { get; init; }

    /// <summary>The saved context that leads to the cluster.</summary>
    internal string? Context { get; init; }

    /// <summary>The value of <c>--name</c>, if no context has that name.</summary>
    internal string? NewName { get; init; }

    /// <summary>A flag or a variable has chosen the cluster.</summary>
    internal bool IsExplicit { get; init; }

    /// <summary>The flag, variable or context through which the cluster was found, for messages; null: through a named server.</summary>
    internal string? ChosenBy { get; init; }

    internal string? Warning { get; init; }

    /// <summary>
    /// Takes the first of these: the context that <c>--name</c> names; the cluster that a flag or a variable names; a context whose address
    /// is a named server; the current context. Where that is no cluster of orch, a named manager decides, or else the cluster is new.
    /// </summary>
    /// <exception cref="CommandException">The choice is uncertain, and a wrong cluster could be made or joined.</exception>
    internal static async Task<ClusterTarget> FindAsync(Invocation call, string? name, ServerLogins logins, CancellationToken stop)
    {
        var (store, selected) = (call.Contexts(), call.Context);
        var hasToken = !string.IsNullOrEmpty(call.Shell.Environment.GetValueOrDefault(EngineAddress.TokenVariable));
        var isExplicit = name is null
            && (hasToken || (selected.ChosenBy != SelectedContext.Default && selected.ChosenBy != call.Config.FilePath));
        var context = name is not null ? store.Find(name)
            : isExplicit ? null
            : store.List().Where(saved => logins.Servers.Any(server => server.Url == saved.Host))
                .OrderByDescending(saved => saved.Name == selected.Name).FirstOrDefault() ?? store.Find(selected.Name);
        if (name is not null && context is null)
            return FromServers(logins) with { NewName = name };

        if (logins.Servers.FirstOrDefault(server => server.Url == context?.Host) is { } own)
        {
            return FromServers(logins, own) with
            {
                Context = context!.Name,
                Warning = own.IsNew && logins.Servers.All(server => server.IsNew)
                    ? $"{own.Name} was in the cluster of the context {context.Name}. If that cluster still runs, name a manager of it too"
                    : null,
            };
        }

        var chosenBy = context is not null ? $"the context {context.Name}" : hasToken ? EngineAddress.TokenVariable
            : isExplicit ? selected.ChosenBy : "this machine";
        if (await ConnectAsync(call, context, logins, chosenBy, stop) is not { } client)
        {
            return name is null
                ? FromServers(logins)
                : throw new CommandException($"the context {name} exists, and leads to no cluster of orch: choose another --name");
        }

        if (!isExplicit && context is null && !logins.Servers.Any(server => server.IsLocal))
        {
            throw new CommandException("this machine is a manager of a cluster itself. To add the servers to that cluster, write "
                + $"'orch -H unix://{EngineAddress.DefaultPath} setup'. {Separate}");
        }

        return new() { Client = client, Context = context?.Name, IsExplicit = isExplicit, ChosenBy = chosenBy };
    }

    private static ClusterTarget FromServers(ServerLogins logins, Server? preferred = null) => new()
    {
        Client = logins.Servers.OrderByDescending(server => server == preferred)
            .FirstOrDefault(server => server.Swarm is { ControlAvailable: true, LocalNodeState: LocalNodeState.Active }) is { } manager
            ? logins.ClientOf(manager)
            : null,
    };

    /// <summary>Null if the address leads to Docker, to a host outside of any cluster, or to a local socket without a daemon.</summary>
    private static async Task<EngineClient?> ConnectAsync(
        Invocation call, EngineContext? context, ServerLogins logins, string chosenBy, CancellationToken stop)
    {
        // Docker Desktop makes its pipe the current context.
        if (context?.Host.StartsWith("npipe:", StringComparison.Ordinal) == true)
            return null;
        var client = context is null ? call.Client : logins.Connect(context.Name, call.Config.Folder);
        InfoReply info;
        try
        {
            info = await client.GetAsync<InfoReply>("/info", stop);
        }
        catch (EngineUnreachableException) when (client.Address is { Ssh: null, Tcp: null })
        {
            return null;
        }
        catch (EngineUnreachableException failure)
        {
            throw new CommandException($"{failure.Message}\nThe servers would join the cluster of {chosenBy}. {Separate}");
        }

        if (info.DefaultRuntime != "orch" || info.Swarm.LocalNodeState == LocalNodeState.Inactive)
            return null;
        return info.Swarm switch
        {
            { LocalNodeState: LocalNodeState.Locked } =>
                throw new CommandException($"the manager of {chosenBy} is locked: run 'orch swarm unlock' first. {Separate}"),
            { ControlAvailable: false } => throw new CommandException($"{chosenBy} leads to {info.Name}, which is no manager. {Separate}"),
            _ => client,
        };
    }
}
