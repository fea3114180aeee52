using Orchestrator.Manager.Volumes.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Manager.Problems;

/// <summary>
/// Finds, among the problems of one state, the cause of another one. <see cref="ServiceCauses"/> has the rules for services.
/// </summary>
internal sealed class ProblemCauses
{
    private readonly ClusterState state;
    private readonly DateTimeOffset now;
    private readonly ILookup<(string Kind, string Id), ClusterProblem> bySubject;
    private readonly ILookup<string, ClusterProblem> byCode;
    private readonly ServiceCauses services;

    /// <param name="problems">In the order in which they are listed, so that every manager chooses the same cause.</param>
    internal ProblemCauses(ClusterState state, IReadOnlyList<ClusterProblem> problems, DateTimeOffset now)
    {
        this.state = state;
        this.now = now;
        var candidates = problems.Where(problem => problem.Severity != ProblemSeverity.Notice || problem.Type == NodeRestarting).ToList();
        bySubject = candidates.ToLookup(problem => (problem.Kind, problem.SubjectId));
        byCode = candidates.ToLookup(problem => problem.Code, StringComparer.Ordinal);
        services = new(state, this, candidates);
    }

    /// <summary>The first cause in the chain; null if the problem has none. It may be a notice that is not among the problems.</summary>
    internal ClusterProblem? FindRoot(ClusterProblem effect)
    {
        List<ClusterProblem> chain = [effect];
        while (FindCause(chain[^1]) is { } cause)
        {
            // Of problems that seem to cause each other, all choose the same one.
            if (chain.FindIndex(known => known.Key == cause.Key) is >= 0 and var start)
            {
                chain.Add(chain.Skip(start).MinBy(known => known.Key, StringComparer.Ordinal)!);
                break;
            }

            chain.Add(cause);
        }

        return chain[^1].Key == effect.Key ? null : chain[^1];
    }

    internal IEnumerable<ClusterProblem> About(string kind, string id) => bySubject[(kind, id)];

    internal IEnumerable<ClusterProblem> WithCode(string code) => byCode[code];

    /// <summary>The problem of a node that is away or has a failed disk, or the notice of its restart.</summary>
    internal ClusterProblem? FindAbsence(NodeId id) => OfNode(id, ConditionTypes.DiskFailed) ?? OfNode(id, NodeDown.Code)
        ?? (state.Nodes.TryGetValue(id, out var node) ? NodeProblems.FindRestart(node, now) : null);

    /// <summary>The problem by which the node runs nothing, or writes nothing.</summary>
    internal ClusterProblem? FindOutage(NodeId id) => OfNode(id, ConditionTypes.DiskFull) ?? FindAbsence(id);

    internal ClusterProblem? FindShortage(NodeId id) => OfNode(id, ConditionTypes.MemoryPressure);

    private IEnumerable<ClusterProblem> ListAbsences() =>
        WithCode(NodeDown.Code).Concat(WithCode(NodeRestarting.Code)).Concat(WithCode(ConditionTypes.DiskFailed));

    private ClusterProblem? OfNode(NodeId id, string code) =>
        About(ProblemSubject.Node, id.Value).FirstOrDefault(problem => problem.Code == code);

    private ClusterProblem? FindCause(ClusterProblem effect) => effect.Kind switch
    {
        ProblemSubject.Cluster when effect.Type == QuorumAtRisk && effect.Argument("lost") is null =>
            ListAbsences().FirstOrDefault(away => state.NodeIndex.Managers.ContainsKey(new(away.SubjectId))),
        ProblemSubject.Node => FindFailedDisk(effect) ?? FindForNode(effect, new(effect.SubjectId)),
        ProblemSubject.Volume when !effect.IsPast => FindForVolume(effect),
        ProblemSubject.Service or ProblemSubject.Route => services.FindCause(effect),
        _ => null,
    };

    /// <summary>A manager that cannot write its journal stops, and so is unreachable.</summary>
    private ClusterProblem? FindFailedDisk(ClusterProblem effect) => effect.Code is nameof(NodeDown) or ConditionTypes.ManagerDegraded
        or ConditionTypes.RepeatedFailure or ConditionTypes.VolumeStuck or ConditionTypes.RegistryDown or ConditionTypes.BackupFailing
        or ConditionTypes.CleanupBlocked or ConditionTypes.CertificateStale or ConditionTypes.ProxyFailing
        ? OfNode(new(effect.SubjectId), ConditionTypes.DiskFailed)
        : null;

    private ClusterProblem? FindForNode(ClusterProblem effect, NodeId node) => effect.Code switch
    {
        ConditionTypes.CleanupBlocked => OfNode(node, ConditionTypes.DiskPressure),
        ConditionTypes.DiskPressure or ConditionTypes.RepeatedFailure or ConditionTypes.ManagerDegraded or ConditionTypes.VolumeStuck =>
            OfNode(node, ConditionTypes.DiskFull),

        // The same program, as a web server of the distribution, usually holds the port on each node.
        ConditionTypes.PortConflict =>
            WithCode(effect.Code).FirstOrDefault(other => other.Argument("part") == effect.Argument("part")),
        _ => null,
    };

    private ClusterProblem? FindForVolume(ClusterProblem effect)
    {
        if (!state.Volumes.TryGetValue(effect.SubjectId, out var volume))
            return null;
        return effect.Code switch
        {
            nameof(VolumeNodeLost) or nameof(VolumeFailoverBlocked) or nameof(VolumeFailoverWaits) => FindAbsence(volume.Primary),
            nameof(BackupFailed) or nameof(BackupOverdue) or nameof(VolumeCannotLeave) or nameof(VolumeStalled) =>
                FindOutage(volume.Primary),
            nameof(StandbyStale) => FindOutage(new(effect.Argument("part")!)) ?? FindOutage(volume.Primary),
            nameof(VolumeCannotFailOver) or nameof(VolumeMoveFailing) or nameof(VolumeNotInPlace) when volume.IsOnFailedDisk(state) =>
                FindAbsence(volume.Primary),
            nameof(VolumeDiverged) when effect.Argument("kept") is null => volume.FormerCopies.Where(copy => copy.KeptAs is null)
                .Select(copy => OfNode(copy.Node, ConditionTypes.DiskFailed)).FirstOrDefault(one => one is not null),
            nameof(VolumeCannotFailOver) when !volume.HasLostData =>
                volume.Standbys.Select(FindOutage).FirstOrDefault(one => one is not null),
            nameof(VolumeMoveFailing) when volume.Move is { } move => FindOutage(move.Target),
            nameof(StandbyImpossible) when effect.Argument("older") is null && state.Nodes.Count > volume.Policy.Copies =>
                ListAbsences().FirstOrDefault(),
            _ => null,
        };
    }
}
