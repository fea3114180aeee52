using System.Net;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Nodes.Restarts;

/// <summary>A way to log in to a node's host.</summary>
/// <param name="Name"><c>[USER@]HOST[:PORT]</c></param>
/// <param name="Jump">The host through which ssh connects, in the same form; null: ssh connects directly.</param>
internal sealed record SshLogin(string Name, string? Jump = null)
{
    /// <summary>The daemon's socket; null: the default.</summary>
    internal string? Socket { get; init; }

    public override string ToString() => Jump is null ? Name : $"{Name} via {Jump}";
}

/// <summary>The facts from which the logins of a node follow.</summary>
/// <param name="Address">The IP address of the node in its cluster.</param>
internal sealed record LoginTarget(string NodeId, string? Address)
{
    /// <summary>The value of the label <see cref="SshLabel.Key"/>.</summary>
    internal string? Label { get; init; }

    /// <summary>The login that the user has given with <c>--ssh</c>.</summary>
    internal string? Given { get; init; }
}

/// <summary>Lists the logins to try for a node.</summary>
/// <param name="Context">The client's own address, if that is one of ssh.</param>
/// <param name="ContextNode">The id of the node at the client's own address.</param>
internal sealed record SshLoginPlan(SshAddress? Context, string ContextNode)
{
    /// <summary>A label or an address that could be anything but a login is left out, because both come from the cluster.</summary>
    internal IReadOnlyList<SshLogin> For(LoginTarget node)
    {
        if (node.Given is not null)
            return [new(node.Given)];
        var own = Context is null ? null : SshAddress.Format(Context.User, Context.Host, Context.Port);
        if (own is not null && node.NodeId == ContextNode)
            return [new(own) { Socket = Context!.Socket }];
        var label = SshLabel.Read(node.Label);
        List<SshLogin> logins = [];
        if (label is not null)
        {
            // The label has the login that has worked for setup.
            logins.Add(new(node.Label!));
            logins.Add(new(node.Label!, IPAddress.TryParse(label.Host, out var labelled) && IsPrivate(labelled) ? own : null));
        }

        if (IPAddress.TryParse(node.Address, out var address))
        {
            // The context's port may be that of all hosts, or one that a router forwards to the default port of one host.
            string[] names = [Format(Context?.Port), Format(port: null)];
            logins.AddRange(names.Select(name => new SshLogin(name, IsPrivate(address) ? own : null)));
            logins.AddRange(names.Select(name => new SshLogin(name)));
        }

        return [.. logins.Distinct()];

        string Format(int? port) => SshAddress.Format(label?.User ?? Context?.User, address.ToString(), port);
    }

    /// <summary>A laptop usually has no route to such an address.</summary>
    private static bool IsPrivate(IPAddress address) => AddressScope.IsPrivate(address) && !IPAddress.IsLoopback(address);
}
