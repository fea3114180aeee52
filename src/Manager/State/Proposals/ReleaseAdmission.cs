using Orchestrator.Manager.Access.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>Refuses a node whose release is too old for the cluster, or for the role that it asks for.</summary>
internal static class ReleaseAdmission
{
    internal static Refusal? Check(ClusterState state, Command command)
    {
        var reason = command switch
        {
            JoinNode { Node: { Spec.Role: NodeRole.Manager, Description: { } about } } => RefuseNode(about) ?? RefuseManager(state, about),
            JoinNode { Node.Description: { } about } join =>
                RefuseNode(about) ?? TcpRouteAdmission.RefuseNode(state, join.Node) ?? AccessAdmission.RefuseNode(state, join.Node),
            UpdateNode { Spec.Role: NodeRole.Manager } update when !state.NodeIndex.Managers.ContainsKey(update.Id) =>
                state.Nodes.GetValueOrDefault(update.Id)?.Description is { } about ? RefuseManager(state, about) : null,
            _ => null,
        };
        return reason is null ? null : new(RefusalKind.Invalid, [new("", reason)]);
    }

    /// <summary>Null if the node may join and open a session.</summary>
    internal static string? RefuseNode(NodeDescription about) => OldestRelease.IsAfter(about.Engine.EngineVersion)
        ? $"{about.Hostname} runs orch {about.Engine.EngineVersion}, and this cluster needs {OldestRelease.Version} or later: "
            + $"stop its daemon, install {Release.Version} and start it. Its containers and data stay"
        : null;

    /// <summary>An older manager would stop at the first entry whose rules it lacks.</summary>
    private static string? RefuseManager(ClusterState state, NodeDescription about) =>
        Version.TryParse(about.Engine.EngineVersion, out var release) && ApplyRules.GetNumber(release) < ApplyRules.InForce(state)
            ? $"{about.Hostname} runs orch {release}, which cannot read the log of this cluster's managers: "
                + "upgrade it before it becomes a manager"
            : null;
}
