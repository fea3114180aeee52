using Orchestrator.Cli.Output;
using Orchestrator.Lab;
using Orchestrator.Shared.Model;

namespace Orchestrator.Server.Lab;

/// <summary>A row of <c>orch lab ls</c>.</summary>
internal sealed record LabRow(string Host, string Address, string State, string Role, string Status, string Cuts)
{
    internal static Listing<LabRow> Listing { get; } = new(
        [
            new("Host", "HOST", r => r.Host),
            new("Address", "ADDRESS", r => r.Address),
            new("State", "STATE", r => r.State) { Severity = r => r.State == "running" ? Severity.Good : Severity.Bad },
            new("Role", "ROLE", r => r.Role),
            new("Status", "NODE", r => r.Status) { Severity = r => r.Status == "ready" ? Severity.Good : Severity.Bad },
            new("Cuts", "CUT FROM", r => r.Cuts),
        ],
        ["Host", "Address", "State", "Role", "Status", "Cuts"])
    {
        Terminal = new() { Sentences = ["Cuts"] },
    };

    /// <param name="node">The host as a node of the cluster; null if it is not a member, or no manager could be asked.</param>
    internal static LabRow From(LabHostState host, IReadOnlyList<LabCut> cuts, Node? node) => new(
        host.Name,
        host.Address,
        host.Holder?.Process.IsAlive != true ? "stopped" : host.Daemon?.IsAlive != true ? "no daemon" : "running",
        node is null ? "" : node.ManagerStatus is { } manager ? manager.Leader ? "leader" : "manager" : "worker",
        node is null ? "" : node.Status.State.ToString().ToLowerInvariant(),
        string.Join(", ", cuts.Where(c => c.Names(host.Name)).Select(c => c.From is null ? "all" : c.Host == host.Name ? c.From : c.Host)));
}
