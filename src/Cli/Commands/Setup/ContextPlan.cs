using Orchestrator.Shared.Model;
using System.Diagnostics;
using Orchestrator.Cli.Client.Contexts;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>Decides which context leads to the cluster afterwards. A context that leads elsewhere is never overwritten.</summary>
/// <param name="Url">The address of a context that has to be saved; null if the context exists.</param>
/// <param name="Selects">The context has to become the current one.</param>
internal sealed record ContextPlan(string Name, string? Url, bool Selects)
{
    internal bool IsEmpty => Url is null && !Selects;

    /// <summary>Null if the cluster needs no context, because a flag or a variable has chosen it, or the command runs on a node.</summary>
    /// <param name="current">The current context of orch.</param>
    internal static ContextPlan? Create(SetupPlan plan, ClusterTarget target, IReadOnlyList<EngineContext> saved, string? current)
    {
        // On a server, ssh runs the client with the same settings. With a context, that client would call ssh again, without end.
        if (target.IsExplicit || plan.State.Servers.Any(server => server.IsLocal))
            return null;
        var manager = plan.Servers.Where(changes => changes.Server.Url is not null && changes.IsManager)
            .OrderBy(changes => changes.Server.IsNew).FirstOrDefault()?.Server;
        if (saved.FirstOrDefault(context => context.Name == target.Context) is { } existing)
        {
            var url = target.IsContextStale ? manager?.Url : FindNewAddress(plan, existing, manager);
            return new(existing.Name, url, existing.Name != current);
        }

        if (manager is null)
            throw new UnreachableException("a cluster without a context is found or started through a named manager");
        if (target.NewName is null && saved.FirstOrDefault(context => context.Host == manager.Url) is { } same)
            return new(same.Name, null, same.Name != current);
        var hostname = manager.Facts.Hostname.Split('.')[0];
        var stem = string.Concat(hostname.Where(c => char.IsAsciiLetterOrDigit(c) || c == '-')).Trim('-');
        stem = stem.Length < 2 || stem == SelectedContext.Default ? "orch" : stem;
        var name = target.NewName ?? stem;
        for (var number = 2; saved.Any(context => context.Name == name); number++)
            name = $"{stem}-{number}";
        return new(name, manager.Url, Selects: true);
    }

    /// <summary>Null if the context's address leads to a working manager of the finished cluster.</summary>
    private static string? FindNewAddress(SetupPlan plan, EngineContext context, Server? manager)
    {
        if (plan.Servers.FirstOrDefault(changes => changes.Server.Url == context.Host) is { } own)
            return own.IsManager && plan.State.Swarm is not null ? null : manager?.Url;
        if (context.Cluster is not { NodeId: var id })
            return null;
        var managers = plan.Servers.Where(changes => changes is { IsManager: true, Server.Url: not null });
        if (managers.FirstOrDefault(changes => changes.Server.Swarm?.NodeId == id) is { } renamed)
            return renamed.Server.Url; // the same server under another name or address
        return plan.State.Nodes.Any(node => node is { Status.State: NodeState.Ready, ManagerStatus: not null } && node.Id.Value == id)
            ? null
            : manager?.Url;
    }
}
