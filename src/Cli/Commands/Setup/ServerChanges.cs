using Orchestrator.Cli.Client;
using System.Net;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Commands.Setup.Firewalls;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>The changes on one server. Each is missing on the server now, so a finished server has none.</summary>
internal sealed record ServerChanges(Server Server)
{
    internal ReleaseFile? Install { get; init; }

    /// <summary>The group that the user gets, because a context uses the daemon's socket without sudo.</summary>
    internal string? Group { get; init; }

    internal IReadOnlyList<FirewallPlan> Firewalls { get; init; } = [];

    /// <summary>The address of a new server, or the new address of a cluster's only node.</summary>
    internal IPAddress? Address { get; init; }

    /// <summary>The server is a manager in the finished cluster.</summary>
    internal bool IsManager { get; init; }

    /// <summary>The labels that its node lacks: its login, its public address, and those of the node that it replaces.</summary>
    internal IReadOnlyDictionary<string, string> Labels { get; init; } = SshLabel.With(login: null);

    internal bool MakesDeployKey { get; init; }

    /// <summary>They are installed if they are missing.</summary>
    internal IReadOnlyList<OptionalPackage> Packages { get; init; } = [];

    internal bool IsEmpty =>
        this is { Install: null, Group: null, Firewalls: [], Address: null, Labels.Count: 0, MakesDeployKey: false, Packages: [] };
}
